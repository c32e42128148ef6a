// The sections of the navigation.
import * as lists from "@lists";
import type { ComponentType } from "preact";

interface Section {
  title: string;
  path: string;
  /** Further first segments of its pages. */
  also?: string;
}

/** The default export of each file in pages/lists. The build finds the files, so a new one needs no line elsewhere. */
export interface ListSection extends Section {
  Page: ComponentType;
}

export const LISTS: ListSection[] = Object.values(lists).sort((a, b) => a.title.localeCompare(b.title, "en"));

export const SECTIONS: Section[][] = [
  [
    { title: "Overview", path: "" },
    { title: "Jobs", path: "jobs", also: "exec" },
    { title: "Allocations", path: "allocations" },
    { title: "Waits", path: "waits" },
    { title: "Deployments", path: "deployments" },
    { title: "Evaluations", path: "evaluations" },
    { title: "Services", path: "services" },
    { title: "Variables", path: "variables" },
  ],
  [
    { title: "Nodes", path: "clients", also: "topology" },
    { title: "Node pools", path: "node-pools" },
    { title: "Volumes", path: "storage", also: "csi" },
    { title: "Servers", path: "servers" },
    { title: "Backups", path: "backups" },
    { title: "Failure points", path: "failure-points" },
    { title: "Rebalance", path: "rebalance" },
  ],
  [{ title: "Namespaces", path: "namespaces" }, ...LISTS, { title: "Access", path: "administration" }],
];
