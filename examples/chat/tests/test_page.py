"""The web page in a real browser: two users join, one writes, and the other sees and clears the unread count."""

import re
import shutil

import pytest
from playwright.sync_api import expect, sync_playwright


@pytest.fixture
def page():
    browser = shutil.which("chromium") or shutil.which("google-chrome")
    quiet = ["--disable-background-networking", "--disable-component-update", "--disable-quic"]
    with sync_playwright() as playwright:
        opened = playwright.chromium.launch(executable_path=browser, args=quiet)
        page = opened.new_page(viewport={"width": 390, "height": 844})
        page.set_default_timeout(30_000)
        errors = []
        page.on("pageerror", errors.append)
        yield page
        opened.close()
        assert errors == []


def test_two_users_exchange_messages_in_the_browser(page, url):
    expect.set_options(timeout=30_000)
    page.goto(url)
    one, two = page.locator(".person").all()
    for person in (one, two):
        person.get_by_role("button", name="Join").click()
        expect(person.get_by_placeholder("Write a message")).to_be_visible()
    # Use only the keyboard. The recipient is prefilled.
    one.get_by_placeholder("Write a message").focus()
    for number, text in enumerate(("hello", "<b>are you there?</b>"), 1):
        page.keyboard.type(text)
        page.keyboard.press("Enter")
        expect(two.get_by_role("log")).to_contain_text(text)
        expect(two.locator(".unread")).to_have_text(f"{number} unread")
    two.get_by_role("log").click()
    expect(two.locator(".unread")).to_be_hidden()
    page.reload()
    expect(one.get_by_role("log")).to_contain_text("hello")
    expect(page.locator("#answers")).to_contain_text("cache")
    expect(page.locator("#state")).to_contain_text(re.compile(r"Cache in use, primary [\d.]+:"))
    assert page.evaluate("document.documentElement.scrollWidth") <= 390
