// The actions on tokens, policies, roles, auth methods and binding rules.
import type { AclPolicy, AclRole, AclToken } from "@schema";
import { put, remove, route } from "@/api/http";
import { lacks } from "@/api/session";
import { Code } from "@/components/layout";
import { shellWord } from "@/lib/format";
import { type Action, drover, type Field } from "./action";
import { requireUnusedName } from "./names";

const SAMPLE_RULES = 'namespace "default" {\n  policy       = "read"\n  capabilities = ["read-logs"]\n}\n';
const SAMPLE_METHOD = { OIDCDiscoveryURL: "", OIDCClientID: "", OIDCClientSecret: "", AllowedRedirectURIs: [] };

const names = (text: string) => text.split(/[\s,]+/).filter(Boolean);
const links = (text: string) => names(text).map((Name) => ({ Name }));
const repeated = (flag: string, text: string) =>
  names(text)
    .map((name) => ` -${flag}=${shellWord(name)}`)
    .join("");
const aclRoute = (kind: string, id?: string) => route(`acl/${kind}${id ? `/${encodeURIComponent(id)}` : ""}`);
const nameField = (value?: string): Field => ({ name: "name", label: "Name", value, required: true });

export const namesOf = (list?: { Name: string }[] | null): string => list?.map((one) => one.Name).join(", ") ?? "";

const about = (kind: string, name?: string) => ({
  label: name === undefined ? "Create" : "Edit",
  subject: `${kind} ${name ?? ""}`,
  missing: lacks("management"),
  isSingle: true,
});

export const deleteAcl = (kind: string, id: string, name: string, reach: string): Action => ({
  label: "Delete",
  subject: name,
  missing: lacks("management"),
  isDangerous: true,
  reach: () => reach,
  command: () => drover(`acl ${kind} delete`, {}, id),
  run: () => remove(aclRoute(kind, id)),
});

const showSecret = (token: AclToken) => (
  <details>
    <summary>Show the secret ID of the new token</summary>
    <Code>{token.SecretID}</Code>
  </details>
);

export const saveToken = (old?: AclToken): Action<AclToken> => ({
  ...about("token", old?.Name),
  fields: [
    nameField(old?.Name),
    { name: "type", label: "Type", options: [["client"], ["management"]], value: old?.Type },
    { name: "policies", label: "Policies, separated by commas", value: old?.Policies?.join(", ") },
    { name: "roles", label: "Roles, separated by commas", value: namesOf(old?.Roles) },
    ...(old ? [] : [{ name: "ttl", label: "Lifetime, such as 8h (empty never expires)" }]),
  ],
  reach: (values) => `grants the token's holder ${values("type") === "management" ? "every right" : "these rights"}`,
  command: (values) =>
    drover(
      `acl token ${old ? "update" : "create"}${repeated("policy", values("policies"))}${repeated("role-name", values("roles"))}`,
      { name: values("name"), type: values("type"), ttl: values("ttl") },
      ...(old ? [old.AccessorID] : []),
    ),
  run: (values) =>
    put(aclRoute("token", old?.AccessorID), {
      ...(old ?? { ExpirationTTL: values("ttl") || undefined }),
      Name: values("name"),
      Type: values("type"),
      Policies: names(values("policies")),
      Roles: links(values("roles")),
    }),
  result: old ? undefined : showSecret,
});

export const savePolicy = (old?: AclPolicy): Action => ({
  ...about("policy", old?.Name),
  fields: [
    ...(old ? [] : [nameField()]),
    { name: "description", label: "Description", value: old?.Description },
    { name: "rules", label: "Rules", type: "textarea", value: old?.Rules ?? SAMPLE_RULES, required: true },
  ],
  reach: () => "sets the rules for every token and role that names this policy",
  command: (values) =>
    drover("acl policy apply", { description: values("description") }, old?.Name ?? values("name"), "policy.hcl"),
  async run(values) {
    if (!old) await requireUnusedName("policies", values("name"));
    await put(aclRoute("policy", old?.Name ?? values("name")), {
      Name: values("name"),
      ...old,
      Description: values("description"),
      Rules: values("rules"),
    });
  },
});

export const saveRole = (old?: AclRole): Action => ({
  ...about("role", old?.Name),
  fields: [
    nameField(old?.Name),
    { name: "description", label: "Description", value: old?.Description },
    { name: "policies", label: "Policies, separated by commas", value: namesOf(old?.Policies), required: true },
  ],
  reach: () => "sets the policies of every token with this role",
  command: (values) =>
    drover(
      `acl role ${old ? "update -no-merge" : "create"}${repeated("policy", values("policies"))}`,
      { name: values("name"), description: values("description") },
      ...(old ? [old.ID] : []),
    ),
  run: (values) =>
    put(aclRoute("role", old?.ID), {
      ID: old?.ID,
      Name: values("name"),
      Description: values("description"),
      Policies: links(values("policies")),
    }),
});

export const createAuthMethod = (): Action => ({
  ...about("auth method"),
  fields: [
    nameField(),
    { name: "type", label: "Type", options: [["OIDC"], ["JWT"]] },
    { name: "ttl", label: "Lifetime of its tokens", value: "8h", required: true },
    { name: "config", label: "Configuration", type: "textarea", value: JSON.stringify(SAMPLE_METHOD, null, 2) },
  ],
  reach: () => "lets the provider's users sign in once a binding rule matches them",
  command: (values) =>
    drover("acl auth-method create", {
      name: values("name"),
      type: values("type"),
      "max-token-ttl": values("ttl"),
      "token-locality": "local",
      config: "@config.json",
    }),
  async run(values) {
    await requireUnusedName("auth-methods", values("name"));
    await put(aclRoute("auth-method"), {
      Name: values("name"),
      Type: values("type"),
      MaxTokenTTL: values("ttl"),
      TokenLocality: "local",
      Config: JSON.parse(values("config")),
    });
  },
});

export const createBindingRule = (): Action => ({
  ...about("binding rule"),
  fields: [
    { name: "method", label: "Auth method", required: true },
    { name: "selector", label: "Selector (empty matches everybody)" },
    { name: "type", label: "Grants", options: [["role"], ["policy"], ["management"]] },
    { name: "name", label: "Name of the role or policy" },
  ],
  reach: (values) => `grants rights to ${values("selector") ? "matching" : "all"} users of the auth method`,
  command: (values) =>
    drover("acl binding-rule create", {
      "auth-method": values("method"),
      selector: values("selector"),
      "bind-type": values("type"),
      "bind-name": values("name"),
    }),
  run: (values) =>
    put(aclRoute("binding-rule"), {
      AuthMethod: values("method"),
      Selector: values("selector"),
      BindType: values("type"),
      BindName: values("name"),
    }),
});
