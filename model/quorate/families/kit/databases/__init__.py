"""What the families of databases share: their claims, their files, and runs with real clients."""
