// Prints the stubs of jobs and allocations. Their lists are long and frequent, so the members are
// named by hand and go straight to text.
#pragma once

#include <map>
#include <string_view>
#include <tuple>

#include "engine/schema/json/json_printer.hpp"
#include "engine/schema/json_value.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {

// Lists of allocations carry their distinct jobs once; this finds each allocation's own.
class JobsOfAllocations {
public:
    // The list outlives this.
    explicit JobsOfAllocations(const schema::AllocationList& list);
    [[nodiscard]] const schema::Job* of(const schema::Allocation& allocation) const;

private:
    // create index, version, namespace, id
    using Key = std::tuple<std::uint64_t, std::uint64_t, std::string_view, std::string_view>;
    std::map<Key, const schema::Job*> jobs_;
};

// These two print the items of a list, without its brackets.
void print_listed_job(const schema::JobList& list, int row, bool meta, schema::JsonPrinter& out);
void print_allocation_stubs(const schema::AllocationList& list, bool resources, bool task_states,
                            schema::JsonPrinter& out);

// Every job has counts of children, as in Nomad.
void print_summary(const schema::JobSummary& summary, schema::JsonPrinter& out);

// For a stub inside another object. The allocation embeds its job.
[[nodiscard]] schema::JsonValue allocation_stub(const schema::Allocation& allocation,
                                                bool task_states);

}  // namespace drover::agent
