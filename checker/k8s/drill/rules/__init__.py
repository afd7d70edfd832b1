"""The rules of a drill: warnings, questions and assumptions that the cells of the table cannot show.

A rule looks at `Facts` and yields one `Note` for each subject. It changes no cell and builds no sentence: it only
declares templates, which the report fills. Its decorator gives its severity, and its function its name: `tiny_limit` is
the rule `tiny-limit`. That name never changes, and reference/examples.yaml has an entry for it. A rule is an error or a
mistake only if what it says is certain.
"""
