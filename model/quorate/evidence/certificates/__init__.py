"""Certificates: the obligations of proofs as files, which another solver can confirm."""
