// The lists of tokens, policies, roles, auth methods and binding rules.
import {
  createAuthMethod,
  createBindingRule,
  deleteAcl,
  namesOf,
  savePolicy,
  saveRole,
  saveToken,
} from "@/actions/access";
import { ActionButton } from "@/actions/buttons";
import { session } from "@/api/session";
import { Code, Facts, Header, Needs, Tabs } from "@/components/layout";
import { Time } from "@/components/values";
import { duration, shortId } from "@/lib/format";
import { link } from "@/lib/router";
import type { TableSpec } from "@/table/spec";
import { Table } from "@/table/table";
import { nameColumns } from "./names";

export const tokenTable: TableSpec<"tokens"> = {
  view: "tokens",
  noun: "tokens",
  order: "Name",
  id: (row) => row.AccessorID,
  columns: [
    {
      title: "Token",
      order: "Name",
      cell: (row) => (
        <>
          <code class="muted">{shortId(row.AccessorID)}</code> {row.Name}
        </>
      ),
    },
    {
      title: "Rights",
      order: "State",
      phone: "below",
      cell: (row) => [...(row.Policies ?? []), namesOf(row.Roles)].filter(Boolean).join(", ") || row.Type,
    },
    {
      title: "Expires",
      order: "ExpirationTime",
      width: 116,
      phone: "beside",
      cell: (row) => (row.ExpirationTime ? <Time at={row.ExpirationTime} /> : "no expiry"),
    },
    { title: "Created", order: "CreateTime", width: 116, cell: (row) => <Time at={row.CreateTime} /> },
  ],
  detail: (row) => (
    <Facts
      of={{
        Type: row.Type,
        Policies: row.Policies?.join(", "),
        Roles: namesOf(row.Roles),
        Accessor: <code>{row.AccessorID}</code>,
      }}
    />
  ),
  actions: (row) => [
    saveToken(row),
    deleteAcl("token", row.AccessorID, row.Name || shortId(row.AccessorID), "locks the token's holder out at once"),
  ],
  empty: "There are no tokens.",
};

export const policyTable: TableSpec<"policies"> = {
  view: "policies",
  noun: "policies",
  order: "Name",
  id: (row) => row.Name,
  columns: nameColumns,
  detail: (row) => (
    <>
      <Facts
        of={{
          Description: row.Description,
          "Attached to": Object.values(row.JobACL ?? {})
            .filter(Boolean)
            .join(" / "),
        }}
      />
      <Code>{row.Rules}</Code>
    </>
  ),
  actions: (row) => [
    savePolicy(row),
    deleteAcl("policy", row.Name, row.Name, "takes its rules from every token and role that names it"),
  ],
  empty: "There are no policies. A policy grants rights to the tokens and roles that name it.",
};

export const roleTable: TableSpec<"roles"> = {
  view: "roles",
  noun: "roles",
  order: "Name",
  id: (row) => row.ID,
  columns: [...nameColumns, { title: "Policies", cell: (row) => namesOf(row.Policies) }],
  detail: (row) => (
    <Facts of={{ Description: row.Description, Policies: namesOf(row.Policies), ID: <code>{row.ID}</code> }} />
  ),
  actions: (row) => [
    saveRole(row),
    deleteAcl("role", row.ID, row.Name, "takes its policies from every token with this role"),
  ],
  empty: "There are no roles. A role is a named set of policies.",
};

const authMethodTable: TableSpec<"auth-methods"> = {
  view: "auth-methods",
  noun: "auth methods",
  order: "Name",
  id: (row) => row.Name,
  columns: [
    { title: "Name", order: "Name", cell: (row) => row.Name },
    {
      title: "Type",
      order: "Type",
      width: 130,
      phone: "beside",
      cell: (row) => row.Type + (row.Default ? ", default" : ""),
    },
    { title: "Token lifetime", width: 130, phone: "below", cell: (row) => duration(row.MaxTokenTTL / 1e6) },
  ],
  detail: (row) => <Code>{JSON.stringify(row.Config, (_, value) => value || undefined, 2)}</Code>,
  actions: (row) => [
    deleteAcl("auth-method", row.Name, row.Name, "ends new sign-ins with it, and deletes its binding rules"),
  ],
  empty: "There are no auth methods. One lets people sign in through OIDC or with a JWT.",
};

const bindingRuleTable: TableSpec<"binding-rules"> = {
  view: "binding-rules",
  noun: "binding rules",
  order: "AuthMethod",
  id: (row) => row.ID,
  columns: [
    { title: "Auth method", order: "AuthMethod", width: 220, cell: (row) => row.AuthMethod },
    { title: "Selector", order: "Selector", phone: "below", cell: (row) => row.Selector || "everybody" },
    { title: "Grants", order: "BindName", phone: "beside", cell: (row) => `${row.BindType} ${row.BindName}` },
  ],
  detail: (row) => <Facts of={{ Description: row.Description, Selector: row.Selector, ID: <code>{row.ID}</code> }} />,
  actions: (row) => [deleteAcl("binding-rule", row.ID, shortId(row.ID), "stops granting these rights at sign-in")],
  empty: "There are no binding rules. A rule grants rights to the users of an auth method.",
};

const TABS = [
  { name: "tokens", create: saveToken, table: <Table spec={tokenTable} /> },
  { name: "policies", create: savePolicy, table: <Table spec={policyTable} />, showsOwn: true },
  { name: "roles", create: saveRole, table: <Table spec={roleTable} />, showsOwn: true },
  { name: "auth-methods", create: createAuthMethod, table: <Table spec={authMethodTable} /> },
  { name: "binding-rules", create: createBindingRule, table: <Table spec={bindingRuleTable} /> },
];

export const AccessIsOff = () => (
  <div class="panel empty">
    <h2>Access control is off</h2>
    <p>
      Anybody who reaches this address may do everything. Set <code>acl.enabled = true</code> on all agents, and run{" "}
      <code>drover acl bootstrap</code>.
    </p>
  </div>
);

export function AccessPage({ tab }: { tab: string }) {
  const current = TABS.find(({ name }) => name === tab);
  if (!session.value.rights?.ACLEnabled)
    return (
      <>
        <Header title="Access" />
        <AccessIsOff />
      </>
    );
  return (
    <>
      <Header title="Access">{current && <ActionButton action={current.create()} />}</Header>
      <Tabs tabs={TABS.map(({ name }) => name)} current={tab} href={(name) => link(`administration/${name}`)} />
      {current?.showsOwn ? current.table : <Needs right="management">{current?.table}</Needs>}
    </>
  );
}
