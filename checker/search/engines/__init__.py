"""The engines. Each searches a system and checks its properties, and all give the same verdicts."""
