// Copies how jobs depend on each other: their services, what their templates read, and their
// upstreams. The copies hold names and paths, and no text.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "engine/schema/job.pb.h"
#include "engine/state/view.hpp"
#include "sim/scenario/import/template_reads.hpp"

namespace drover::sim {

// These keys of a copied task's metadata list names of services, with "*" for unknown ones. Only an
// import of release 0.5.0 has the second, which stands for all templates and upstreams of the task.
inline constexpr const char* upstreams_key = "simulated_upstreams";
inline constexpr const char* old_dependencies_key = "simulated_dependencies";
// It stands for a tag that a template reads and that no service has. The real one may be a secret.
inline constexpr const char* unknown_tag = "simulated-unknown";

[[nodiscard]] std::set<std::string> services_listed_in(const schema::Task& task, const char* key);

class Dependencies {
public:
    // Call these before the first copy, so that equal templates get equal copies. A state that
    // `is_imported` has no variables, but its templates say which ones exist.
    void learn(const state::StateView& view, bool is_imported);
    void learn(const schema::Job& job);

    // `copy` has only the fields on the allowlist.
    void keep(const schema::Job& original, schema::Job& copy) const;

private:
    using Services = google::protobuf::RepeatedPtrField<schema::Service>;

    void keep_services(const schema::TaskGroup& group, const Services& original,
                       Services& copy) const;
    [[nodiscard]] TemplateReads resolved(TemplateReads reads, const schema::TaskGroup& group) const;

    std::optional<state::StateView> view_;  // only if it has the variables
    std::map<std::pair<std::string, std::string>, bool> missing_variables_;  // of an import
    std::map<std::string, std::set<std::string>> consul_namespaces_;         // by service
    // A tag is kept only if a service has it and a template asks for it.
    std::set<std::string> registered_tags_, read_tags_;
};

}  // namespace drover::sim
