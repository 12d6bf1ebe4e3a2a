"""What several families share. It imports none of them."""
