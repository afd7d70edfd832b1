"""The words, the picture and the reader for a shortage of room on nodes."""
