"""`python -m clusterproof` starts the command line."""

if __name__ == "__main__":
    from clusterproof.checker.cli import main

    raise SystemExit(main())
