"""What a command prints: the first screen, the details of `-v`, and the progress."""
