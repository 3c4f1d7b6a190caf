"""Read files that may be missing or inaccessible."""


def read_text_or_empty(path):
    """Return a file's content, or "" if it cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as file:
            return file.read()
    except OSError:
        return ""
