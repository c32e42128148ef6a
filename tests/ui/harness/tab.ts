// A Chromium tab that records console errors, foreign requests and everything that the agent sends it.
import assert from "node:assert/strict";
import { type Browser, type BrowserContextOptions, chromium, type Locator, type Page } from "playwright-core";
import { TIMEOUT, until } from "./agent";

export const SCREENS = {
  light: { viewport: { width: 1280, height: 760 }, colorScheme: "light" },
  dark: { viewport: { width: 1280, height: 760 }, colorScheme: "dark" },
  phone: { viewport: { width: 390, height: 780 }, colorScheme: "light" },
} satisfies Record<string, BrowserContextOptions>;

let browser: Promise<Browser> | undefined;

export const closeBrowser = async () => (await browser)?.close();

export class Tab {
  /** API requests, with the WebSockets. */
  requests: string[] = [];
  frames: string[] = [];
  private readonly errors: string[] = [];
  private readonly expected: RegExp[] = [];

  constructor(
    readonly page: Page,
    readonly root: string,
  ) {
    page.setDefaultTimeout(TIMEOUT);
    page.on("pageerror", (error) => this.errors.push(error.stack ?? error.message));
    page.on(
      "console",
      (message) => message.type() === "error" && this.errors.push(`${message.text()} ${message.location().url}`),
    );
    page.on("request", (request) => {
      this.noteRequest(request.url());
      if (request.headers().referer) this.errors.push(`a referrer was sent to ${request.url()}`);
    });
    page.on("websocket", (socket) => {
      this.noteRequest(socket.url().replace("ws", "http"));
      socket.on("framereceived", ({ payload }) => this.frames.push(String(payload)));
    });
  }

  static async open(
    { url, token }: { url: string; token?: string },
    options: BrowserContextOptions = SCREENS.light,
  ): Promise<Tab> {
    browser ??= chromium.launch({ executablePath: process.env.CHROMIUM, args: ["--disable-gpu", "--disable-quic"] });
    const context = await (await browser).newContext(options);
    if (token) await context.addInitScript((secret) => location.host && sessionStorage.setItem("token", secret), token);
    return new Tab(await context.newPage(), url);
  }

  private noteRequest(url: string): void {
    if (url.startsWith(`${this.root}/v1/`)) this.requests.push(url);
    if (!url.startsWith(`${this.root}/`)) this.errors.push(`a foreign request went to ${url}`);
  }

  /** Chromium logs each response with an error status, also one that the test provokes. */
  expectError(pattern: RegExp): void {
    this.expected.push(pattern);
  }

  async close(): Promise<void> {
    await this.page.context().close();
    assert.deepEqual(
      this.errors.filter((error) => !this.expected.some((pattern) => pattern.test(error))),
      [],
    );
  }

  async go(path: string): Promise<void> {
    await this.page.goto(`${this.root}/ui/${path}`);
    await this.settled();
  }

  settled = () => this.page.locator("body:has(h1):not(:has([aria-busy=true]))").waitFor();
  text = (within = "body") => this.page.locator(within).innerText();
  row = (text: string) => this.page.locator("tbody tr", { hasText: text }).first();
  fill = (label: string, value: string) => this.page.getByLabel(label).last().fill(value);

  /** Returns the first button or link with this name. */
  control(name: string, within: Locator = this.page.locator("body")): Locator {
    return within
      .getByRole("button", { name, exact: true })
      .or(within.getByRole("link", { name, exact: true }))
      .first();
  }

  click = (name: string) => this.control(name).click();

  async sees(expected: string | RegExp, within = "body"): Promise<void> {
    await until(`the page shows ${expected}`, async () => {
      const text = await this.text(within);
      assert.ok(typeof expected === "string" ? text.includes(expected) : expected.test(text), text);
      return true;
    });
  }

  lacks = (text: string, within = "body") =>
    until(`the page lacks ${text}`, async () => !(await this.text(within)).includes(text));

  submit = () => this.page.locator("dialog [type=submit]").click();

  /** Opens an action's dialog, fills it, checks what it says, and confirms it. */
  async act(name: string, says: string | RegExp, fields: Record<string, string> = {}): Promise<void> {
    await this.click(name);
    for (const [label, value] of Object.entries(fields)) await this.fill(label, value);
    await this.sees(says, "dialog");
    await this.submit();
    await this.page.locator("body:not(:has(dialog)), dialog [role=alert]").waitFor();
    assert.deepEqual(await this.page.locator("dialog [role=alert]").allInnerTexts(), []);
  }

  async edit(hcl: string): Promise<void> {
    await this.page.getByLabel("Job file").press("Control+a");
    await this.page.keyboard.insertText(hcl);
  }

  async typeInTerminal(line: string): Promise<void> {
    await this.sees(/[$#]/, ".xterm-rows");
    await this.page.getByLabel("Terminal input").pressSequentially(`${line}\n`);
  }
}

/** Returns a test body that runs in a new tab, and fails on any console error or foreign request. */
export const inTab =
  (site: { url: string; token?: string }, body: (tab: Tab) => Promise<void>, options?: BrowserContextOptions) =>
  async () => {
    const tab = await Tab.open(site, options);
    try {
      await body(tab);
    } finally {
      await tab.close();
    }
  };
