"""Regenerate the screenshots in docs/images from the running lab: `make pictures`.

Requires Chromium, and Playwright from the example application's test environment. topology.svg is edited by hand.
"""

import html
import json
import re
import shutil
import subprocess
import tempfile
from pathlib import Path

from playwright.sync_api import Page, expect, sync_playwright

ROOT = Path(__file__).resolve().parents[1]
IMAGES = ROOT / "docs/images"
INVENTORY = "inventories/lab-all"
BROWSER_OPTIONS = ["--disable-background-networking", "--disable-component-update", "--disable-quic"]
TERMINAL_STYLE = "display: inline-block; padding: 20px; background: #1b1f27; color: #e6e8ec; font: 14px/1.4 monospace"


def run(*command: str) -> str:
    """Return the output of a command. Exits with that output if the command fails."""
    done = subprocess.run(command, cwd=ROOT, stdin=subprocess.DEVNULL, capture_output=True, text=True)
    if done.returncode:
        raise SystemExit(done.stdout + done.stderr)
    return done.stdout


def run_playbook(name: str, *options: str, **variables: object) -> str:
    return run("ansible-playbook", "-i", INVENTORY, f"cistern.core.{name}", *options, "-e", json.dumps(variables))


def capture_application(page: Page) -> None:
    address = json.loads(run("ansible-inventory", "-i", INVENTORY, "--host", "app1"))["ansible_host"]
    page.goto(f"http://{address}:8000")
    sender, recipient = page.locator(".person").all()
    for person in (sender, recipient):
        person.get_by_role("button", name="Join").click()
        expect(person.get_by_placeholder("Write a message")).to_be_visible()
    for count, text in enumerate(("Hello!", "The first read queries Citus. Later reads come from Redis."), 1):
        sender.get_by_placeholder("Write a message").fill(text)
        page.keyboard.press("Enter")
        expect(recipient.locator(".unread")).to_have_text(f"{count} unread")
    page.screenshot(path=IMAGES / "application.png", full_page=True)


def capture_cache_report(page: Page) -> None:
    with tempfile.TemporaryDirectory() as directory:
        run_playbook("cache_report", cistern_target="cache", cache_report_dir=directory)
        page.goto(Path(directory, "cache.html").as_uri())
        page.screenshot(path=IMAGES / "cache-report.png")


def capture_run(page: Page) -> None:
    """Raise maxmemory, and show the tasks that report changes or health. The change is reverted afterwards."""
    output = run_playbook("redis", "--limit=cache", redis_config={"maxmemory": "128mb"})
    run_playbook("redis", "--limit=cache")
    blocks = [block for block in output.split("\n\n") if re.search(r"(?m)^(changed:|Redis deployment)", block)]
    text = html.escape("\n\n".join(blocks))
    for pattern, color in ((r"^changed:.*", "#e5c07b"), (r"^ok:.*|healthy$", "#98c379"), (r"\*{3,}", "#5c6370")):
        text = re.sub(pattern, rf'<span style="color: {color}">\g<0></span>', text, flags=re.MULTILINE)
    page.set_content(f'<pre style="{TERMINAL_STYLE}">{text}</pre>')
    page.locator("pre").screenshot(path=IMAGES / "run.png")


def main() -> None:
    expect.set_options(timeout=30_000)
    with sync_playwright() as playwright:
        program = shutil.which("chromium") or shutil.which("google-chrome")
        browser = playwright.chromium.launch(executable_path=program, args=BROWSER_OPTIONS)
        # The report shows the keys that the application has written.
        capture_application(browser.new_page(viewport={"width": 1180, "height": 640}))
        capture_cache_report(browser.new_page(viewport={"width": 1180, "height": 900}))
        capture_run(browser.new_page())


if __name__ == "__main__":
    main()
