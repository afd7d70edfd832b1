"""Self-contained HTML pages. The style sheet and the scripts lie beside the code.

A page is passed on as one file, so it loads nothing. Names come from untrusted manifests, so the scripts show them as
text, never as markup.
"""
