// A reverse proxy and an OIDC provider for the tests.
import { generateKeyPairSync, sign } from "node:crypto";
import { once } from "node:events";
import { createServer, request, type Server } from "node:http";
import { type AddressInfo, connect } from "node:net";

async function listen(server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1").unref(), "listening");
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Serves `target` below a path prefix, of which the agent knows nothing. */
export async function startProxy(target: string, passesSockets: boolean): Promise<string> {
  const prefix = "/tools/drover";
  const { hostname: host, port } = new URL(target);
  const server = createServer((incoming, outgoing) => {
    const { url = "", method, headers } = incoming;
    const forwarded = request(
      { host, port, method, headers, path: url.slice(prefix.length), agent: false },
      (response) => response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers)),
    );
    incoming.pipe(forwarded.on("error", () => outgoing.destroy()));
  });
  server.on("upgrade", ({ url = "", headers }, client) => {
    client.on("error", () => client.destroy());
    if (!passesSockets) return void client.end("HTTP/1.1 400 Bad Request\r\n\r\n");
    const upstream = connect(Number(port), host).on("error", () => client.destroy());
    const lines = Object.entries(headers).map((header) => header.join(": "));
    upstream.write([`GET ${url.slice(prefix.length)} HTTP/1.1`, ...lines, "", ""].join("\r\n"));
    client.pipe(upstream).pipe(client);
  });
  return (await listen(server)) + prefix;
}

/** Signs everybody in as the user "ada". */
export async function startProvider() {
  const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const server = createServer();
  const url = await listen(server);
  let nonce: string | null = null;

  function jwt(): string {
    const iat = Math.floor(Date.now() / 1000);
    const parts = [
      { alg: "RS256", kid: "1" },
      { iss: url, aud: "drover", sub: "ada", iat, exp: iat + 600, nonce },
    ];
    const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString("base64url")).join(".");
    return `${signed}.${sign("sha256", Buffer.from(signed), privateKey).toString("base64url")}`;
  }

  server.on("request", (incoming, outgoing) => {
    const { pathname, searchParams: query } = new URL(incoming.url ?? "", url);
    if (pathname === "/authorize") {
      nonce = query.get("nonce");
      return void outgoing
        .writeHead(302, { Location: `${query.get("redirect_uri")}?code=granted&state=${query.get("state")}` })
        .end();
    }
    const documents: Record<string, object> = {
      "/.well-known/openid-configuration": {
        issuer: url,
        authorization_endpoint: `${url}/authorize`,
        token_endpoint: `${url}/token`,
        jwks_uri: `${url}/keys`,
      },
      "/keys": { keys: [{ ...publicKey.export({ format: "jwk" }), kid: "1" }] },
      "/token": { access_token: "unused", token_type: "Bearer", id_token: jwt() },
    };
    outgoing.setHeader("Content-Type", "application/json").end(JSON.stringify(documents[pathname]));
  });
  return { url, jwt };
}
