"""The parts of pictures, and their layout by Graphviz."""
