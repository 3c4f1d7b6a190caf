"""Render a role's files on the controller, so that one module call carries all of them to the host."""

from ..ansible_compat import trust_as_template
from .hostvars import DEFAULTS
from .role_files import ROLES

SHARED = ROLES.parent / "templates"
OVERRIDES = {"trim_blocks": True, "newline_sequence": "\n"}


def render_file_templates(action, task_vars, files, role=None):
    """Render each file's template on the controller, and return copies of `files` with `content` filled in.

    `files` are results of model.base.build_file_spec(). A file's content comes from its `template`, rendered with its
    `vars`, or from the controller file `source`. Both are looked up in `role`, by default the task's role. A file
    marked `secret` gets `secret_content` instead of `content`, which keeps it out of diffs.
    """
    templars: dict = {}

    def render_template(path, own):
        source = _find_role_file(action, "templates", path, role)
        directory = source.removesuffix(path)
        if directory not in templars:  # a new environment has to look up every filter again
            templars[directory] = action._templar.copy_with_new_env(searchpath=[directory, str(SHARED)])
        templars[directory].available_variables = {**DEFAULTS, **task_vars, **own}
        text = trust_as_template(action._loader.get_text_file_contents(source))
        return templars[directory].template(text, escape_backslashes=False, overrides=OVERRIDES)

    results = [dict(file) for file in files]
    for file in results:
        template, source, own = file.pop("template", None), file.pop("source", None), file.pop("vars", {})
        if file.get("absent"):
            file.pop("content", None)
        elif template:
            file["content"] = render_template(template, own)
        elif source:
            file["content"] = action._loader.get_text_file_contents(_find_role_file(action, "files", source, role))
        if file.pop("secret", False) and "content" in file:
            file["secret_content"] = file.pop("content")
    return results


def _find_role_file(action, kind, path, role):
    own = ROLES / role / kind / path if role else None
    return str(own) if own and own.is_file() else action._find_needle(kind, path)
