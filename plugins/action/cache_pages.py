"""Assemble the cache report, print it, and write it as JSON and HTML."""

import json
import os

from ..module_utils.host.codes import add_default_error_code
from ..module_utils.host.quoting import escape_unprintable
from ..plugin_utils.cache import deployments, report_html
from ..plugin_utils.cache import report as cache_pages
from ..plugin_utils.common.action import ReportingAction, write_report


class ActionModule(ReportingAction):
    """Merges the key scans of all hosts into one cache report, prints it, and saves it as JSON and HTML.

    `results` is {host: result of cache_report}. Other options are as in cache_report. Check mode writes no file.
    """

    _requires_connection = False
    _supports_check_mode = True

    def execute(self, args, task_vars):
        deployment, errors = deployments.select_deployment(args["deployment"], args["policies"])
        if errors:
            return {"failed": True, "msg": "; ".join(errors)}
        reported = {
            node["host"]: _get_scan_result(args["results"].get(node["host"]))
            for node in deployments.list_nodes(deployment, args["instances"])
        }
        try:
            report = cache_pages.build_report(deployment, args["policies"][deployment], reported)
        except cache_pages.NothingScanned as error:
            return {
                "failed": True,
                "msg": f"[CACHE_NO_INSTANCE_SCANNED] No instance of {deployment} could be scanned. {error}.",
            }
        lines = list(cache_pages.format_report(report))
        if not self._task.check_mode:
            base = os.path.join(os.path.realpath(args["dir"]), deployment)
            try:
                self._write_report(report, base, args["template"])
            except Exception as error:  # print the report after any error, so that the scan is not wasted
                for line in lines:
                    self._display.display(escape_unprintable(line))
                reason = f"Cannot write {base}.html or {base}.json: {type(error).__name__}: {error}"
                return {
                    "failed": True,
                    "msg": f"[CACHE_REPORT_WRITE_FAILED] The cache report was printed above, but not saved. {reason}",
                }
            lines += ["", f"[CACHE_REPORT_WRITE] Wrote {base}.html and {base}.json"]
        return {"changed": False, "report": lines}

    def _write_report(self, report, base, template):
        _write_report_file(f"{base}.json", json.dumps(report, indent=2, ensure_ascii=False) + "\n")
        page = report_html.render_page(report, self._loader.get_real_file(self._find_needle("templates", template)))
        _write_report_file(f"{base}.html", page)


def _get_scan_result(result):
    """Return a host's key scan result, or {reason} if the host was skipped, unreachable or failed."""
    if not result or result.get("skipped"):
        return {"reason": "[CACHE_HOST_EXCLUDED] --limit excludes the host"}
    if result.get("unreachable"):
        return {"reason": "[HOST_UNREACHABLE] the host is unreachable over SSH"}
    if result.get("failed"):
        return {"reason": add_default_error_code("[CACHE_SCAN_FAILED]", result.get("msg", "the module failed"))}
    return result


def _write_report_file(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    write_report(path, text)
