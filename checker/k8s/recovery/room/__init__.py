"""Answers for the room on described nodes, so that each group can be searched alone: see docs/adr/room.md."""
