"""A slow second implementation of the spec language, which imports only the standard library."""
