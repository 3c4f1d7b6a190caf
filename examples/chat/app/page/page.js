// Two chat users and live cache statistics on one page. Plain JavaScript, with no build step.

const $ = (selector, root = document) => root.querySelector(selector);
const element = (tag, props = {}, ...children) => {
  const node = Object.assign(document.createElement(tag), props);
  node.append(...children);
  return node;
};

// -- API requests and cache statistics

const times = { cache: [], database: [] };

async function request(method, path, token, body) {
  const response = await fetch(path, {
    method,
    headers: { ...(token && { Authorization: `Bearer ${token}` }), ...(body && { "Content-Type": "application/json" }) },
    body: body && JSON.stringify(body),
  });
  for (const [, source, family, ms] of (response.headers.get("Server-Timing") ?? "").matchAll(/(\w+);desc="(\w+)";dur=([\d.]+)/g)) {
    recordTiming(source, family, Number(ms));
  }
  const found = response.status === 204 ? null : await response.json().catch(() => ({}));
  if (response.ok) return found;
  const detail = typeof found.detail === "string" ? found.detail : "Invalid input.";
  throw Object.assign(new Error(detail), { status: response.status });
}

function recordTiming(source, family, ms) {
  times[source] = [ms, ...times[source]].slice(0, 50);
  const median = times[source].toSorted((one, other) => one - other)[times[source].length >> 1];
  $(`#speed-${source}`).textContent = `${median.toFixed(1)} ms`;
  logEntry(element("b", { className: `from-${source}`, textContent: source }),
    element("span", { textContent: family.replaceAll("_", " ") }), element("i", { textContent: `${ms.toFixed(1)} ms` }));
}

function logEntry(...what) {
  const list = $("#answers");
  $(".hint", list)?.remove();
  list.prepend(element("li", {}, ...what));
  while (list.children.length > 12) list.lastChild.remove();
}

function showState(text, unavailable) {
  const node = $("#state");
  node.classList.toggle("unavailable", unavailable);
  if (node.textContent === text) return;
  node.textContent = text;
  logEntry(element("em", { textContent: `${new Date().toLocaleTimeString()}  ${text}` }));
}

function report({ unavailable_reason: reason, primary, families }) {
  showState(!reason ? `Cache in use, primary ${primary.join(", ")}` : `Cache unavailable, reading from the database (${reason})`, Boolean(reason));
  const rows = Object.entries(families).map(([name, { hits, misses, hit_rate }]) => element("li", {},
    element("span", { textContent: name.replaceAll("_", " ") }),
    element("span", { className: "bar", style: `--part: ${hit_rate * 100}%`, title: `${hits} of ${hits + misses} keys` }),
    element("span", { textContent: `${Math.round(hit_rate * 100)} %` })));
  if (rows.length) $("#families").replaceChildren(...rows);
}

// -- One user's chat panel

class Person {
  constructor(section, index) {
    Object.assign(this, { section, index, partner: null, editing: null });
  }

  begin() {
    const known = sessionStorage.getItem(`person-${this.index}`);
    if (known) this.enter(JSON.parse(known));
    else this.join();
  }

  join() {
    this.section.replaceChildren($("#join").content.cloneNode(true));
    const form = $("form", this.section);
    form.username.value = `${["ada", "ben"][this.index]}-${100 + Math.floor(Math.random() * 900)}`;
    this.on(form, async () => {
      const username = form.username.value;
      this.enter(await request("POST", "/users", null, { username, email: `${username}@example.org` }));
    });
  }

  async enter(user) {
    this.user = user;
    sessionStorage.setItem(`person-${this.index}`, JSON.stringify(user));
    this.section.replaceChildren($("#chat").content.cloneNode(true));
    $(".face", this.section).textContent = user.username[0];
    $(".name", this.section).textContent = user.username;
    $(".again", this.section).onclick = () => this.refresh();
    this.form = $("form", this.section);
    this.on(this.form, () => this.send());
    // Mark messages as read when the user interacts with the panel.
    this.section.addEventListener("focusin", () => this.markRead());
    this.section.addEventListener("pointerdown", () => this.markRead());
    for (const person of people) person.suggestRecipient();
    this.listen();
    await this.online(true);
  }

  // Suggest the other user on this page as the first recipient.
  suggestRecipient() {
    const other = people.find((person) => person !== this)?.user;
    if (this.form && other && !this.partner) this.form.to.value = other.username;
  }

  on(form, action) {
    form.onsubmit = async (event) => {
      event.preventDefault();
      $(".error", form).textContent = "";
      try {
        await action();
      } catch (error) {
        $(".error", form).textContent = error.status ? error.message : "The application is not responding.";
      }
    };
  }

  request(method, path, body) {
    return request(method, path, this.user.token, body);
  }

  path(rest) {
    return `/conversations/${this.user.user_id}/${this.partner.user_id}/${rest}`;
  }

  online(online) {
    return this.request("PUT", "/presence", { online }).catch(() => {});
  }

  async send() {
    this.partner ??= await this.request("GET", `/users?username=${encodeURIComponent(this.form.to.value)}`);
    const body = { body: this.form.body.value };
    if (this.editing) await this.request("PATCH", this.path(`messages/${this.editing}`), body);
    else await this.request("POST", this.path("messages"), body);
    this.editing = null;
    this.form.body.value = "";
  }

  async markRead() {
    if (!this.unread || !this.partner) return;
    this.unread = 0;
    await this.request("POST", this.path("read")).catch(() => {});
  }

  // Reload the conversations, the unread count and the messages.
  async refresh() {
    try {
      const partners = await this.request("GET", "/conversations");
      this.partner = partners.find((each) => each.user_id === this.partner?.user_id) ?? partners[0] ?? this.partner;
      this.unread = this.partner?.unread ?? 0;
      const { unread } = await this.request("GET", "/unread-count");
      const badge = $(".unread", this.section);
      badge.hidden = !unread;
      badge.textContent = `${unread} unread`;
      $(".to", this.section).hidden = Boolean(this.partner);
      this.form.to.required = !this.partner;
      $(".partners", this.section).replaceChildren(...partners.map((each) => this.tab(each)));
      this.show(this.partner ? await this.request("GET", this.path("messages")) : []);
    } catch (error) {
      if (error.status === 401) {
        sessionStorage.removeItem(`person-${this.index}`);
        this.join();
      }
    }
  }

  tab(partner) {
    const button = element("button", { type: "button", textContent: partner.username, className: partner.online ? "online" : "" });
    button.ariaCurrent = partner.user_id === this.partner.user_id;
    button.onclick = () => {
      this.partner = partner;
      this.refresh();
    };
    return button;
  }

  show(messages) {
    const list = $(".messages", this.section);
    const rows = messages.toReversed().map((message) => {
      const mine = message.sender_id === this.user.user_id;
      const time = new Date(message.sent_at).toLocaleTimeString([], { hour: "2-digit", minute: "2-digit" });
      const own = mine ? [this.button("edit", message), this.button("delete", message)] : [];
      const foot = element("small", {}, ...own, element("time", { textContent: time }));
      return element("li", { className: mine ? "mine" : "" }, message.body, foot);
    });
    const hint = this.partner ? "No messages yet." : "Send a message. It stays unread until the recipient clicks their panel.";
    list.replaceChildren(...(rows.length ? rows : [element("li", { className: "hint", textContent: hint })]));
    list.scrollTop = list.scrollHeight;
  }

  button(what, message) {
    const button = element("button", { type: "button", textContent: what, ariaLabel: `${what}: ${message.body.slice(0, 40)}` });
    button.onclick = async () => {
      if (what === "delete") return this.request("DELETE", this.path(`messages/${message.message_id}`)).catch(() => this.refresh());
      this.editing = message.message_id;
      this.form.body.value = message.body;
      return this.form.body.focus();
    };
    return button;
  }

  // Read Server-Sent Events with fetch. EventSource could send the token only in the URL, which would be logged.
  async listen() {
    const user = this.user;
    while (this.user === user) {
      try {
        const response = await fetch("/stream", { headers: { Authorization: `Bearer ${user.token}` } });
        if (response.status === 401) return await this.refresh();
        const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
        let text = "";
        for (let part = await reader.read(); !part.done; part = await reader.read()) {
          const events = (text + part.value).split("\n\n");
          text = events.pop();
          for (const event of events) {
            if (event.startsWith("event: changed")) this.refresh();
            else report(JSON.parse(event.split("data: ")[1]));
          }
        }
      } catch {
        // Reconnect below.
      }
      showState("The application is not responding. Reconnecting …", true);
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
  }
}

const people = [...document.querySelectorAll(".person")].map((section, index) => new Person(section, index));
people.forEach((person) => person.begin());
request("GET", "/cache/stats").then(report);
setInterval(() => people.forEach((person) => person.user && person.online(true)), 60_000);
