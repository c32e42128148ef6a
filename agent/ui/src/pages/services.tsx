// The list of service instances, with their health checks.
import { Checks } from "@/components/checks";
import { Facts, Header, Needs } from "@/components/layout";
import { Address, State } from "@/components/values";
import { shortId } from "@/lib/format";
import { allocationLink, jobLink } from "@/lib/links";
import { selectedNamespace } from "@/lib/router";
import { namespaceColumn, type TableSpec } from "@/table/spec";
import { Table } from "@/table/table";

export const serviceTable: TableSpec<"services"> = {
  view: "services",
  noun: "services",
  order: "State",
  id: (row) => row.ID,
  columns: [
    { title: "Service", order: "Name", cell: (row) => row.Name },
    { title: "Health", order: "State", width: 110, phone: "beside", cell: (row) => <State is={row.State} /> },
    {
      title: "Address",
      order: "Address",
      width: 190,
      phone: "below",
      cell: (row) => <Address host={row.Address} port={row.Port} />,
    },
    {
      title: "Job",
      order: "JobID",
      width: 180,
      cell: (row) => <a href={jobLink(row.Namespace, row.JobID)}>{row.JobID}</a>,
    },
    namespaceColumn,
    { title: "Tags", width: 180, cell: (row) => row.Tags.join(", ") },
  ],
  detail: (row) => (
    <>
      <Facts
        of={{
          Address: <Address host={row.Address} port={row.Port} />,
          Allocation: <a href={allocationLink(row.AllocationID)}>{shortId(row.AllocationID)}</a>,
          Tags: row.Tags.join(", "),
        }}
      />
      <Checks allocation={row.AllocationID} service={row.Name} />
    </>
  ),
  empty: 'There are no services. A job registers one with a service block that has provider = "nomad".',
};

export const ServicesPage = () => (
  <>
    <Header title="Services" />
    <Needs right="read-job" namespace={selectedNamespace()}>
      <Table spec={serviceTable} />
    </Needs>
  </>
);
