// Connects a terminal to an exec session.
import { FitAddon } from "@xterm/addon-fit";
import { Terminal as Xterm } from "@xterm/xterm";
import { useLayoutEffect, useRef } from "preact/hooks";
import { openSocket } from "@/api/http";
import { fromBase64, toBase64 } from "@/lib/bytes";
import { themeColor } from "@/lib/media";

const NO_SOCKET = "The connection was lost. A proxy must pass WebSockets and the Host header.";

interface Output {
  stdout?: { data: string };
  stderr?: { data: string };
  result?: { exit_code: number };
}

function connect(terminal: Xterm, path: string): () => void {
  const socket = openSocket(path);
  const queued: string[] = [];
  function send(message: object) {
    if (socket.readyState === WebSocket.CONNECTING) queued.push(JSON.stringify(message));
    if (socket.readyState === WebSocket.OPEN) socket.send(JSON.stringify(message));
  }
  const sendSize = () => send({ tty_size: { width: terminal.cols, height: terminal.rows } });
  const say = (text: string) => terminal.writeln(`\r\n[${text.replace(/\p{Cc}/gu, " ")}]`);
  sendSize();
  terminal.onResize(sendSize);
  terminal.onData((text) => send({ stdin: { data: toBase64(text) } }));
  socket.onopen = () => {
    for (const message of queued) socket.send(message);
  };
  socket.onmessage = (event) => {
    const { stdout, stderr, result }: Output = JSON.parse(event.data);
    const output = stdout ?? stderr;
    if (output) terminal.write(fromBase64(output.data));
    if (result) say(`The command exited with code ${result.exit_code}.`);
  };
  socket.onclose = ({ code, reason }) => code !== 1000 && say(reason || NO_SOCKET);
  return () => Object.assign(socket, { onmessage: null, onclose: null }).close();
}

export default function Terminal({ path }: { path: string }) {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    const element = box.current;
    if (!element) return;
    const terminal = new Xterm({
      fontSize: 13,
      fontFamily: getComputedStyle(element).fontFamily,
      scrollback: 5000,
      theme: { background: themeColor("terminal") },
    });
    const fit = new FitAddon();
    terminal.loadAddon(fit);
    terminal.open(element);
    fit.fit();
    terminal.focus();
    terminal.attachCustomKeyEventHandler((event) => {
      const leaves = event.key === "Escape" && event.shiftKey;
      if (leaves) element.closest(".dock")?.querySelector("button")?.focus();
      return !leaves;
    });
    const observer = new ResizeObserver(() => element.clientHeight > 0 && fit.fit());
    observer.observe(element);
    const disconnect = connect(terminal, path);
    return () => {
      observer.disconnect();
      disconnect();
      terminal.dispose();
    };
  }, [path]);
  return <div class="terminal-box" ref={box} />;
}
