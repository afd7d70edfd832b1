"""The rules that need no simulation. They are written like those in `drill/rules/`, whose table has them, too."""
