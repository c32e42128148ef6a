// Hosts the engine's templates::Watch on one simulated node. The one template that it can render
// reads the variable secret/0, and then secret/1 or secret/2, depending on that value. Different
// values may give the same text. In a task with a `vault` block, the template reads a leased
// credential instead, and its text is the lease's id. In a task with `needs_variable`, it reads
// that variable, and waits while it does not exist. The templates of an import read the services
// that the real ones read (node_imported_templates.cpp).
//
// The check "templates" finds an action without a changed file, and a lookup with two fetches.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/base/prng.hpp"
#include "engine/templates/watch.hpp"

namespace drover::state {
class StateView;
}

namespace drover::sim {

class World;
struct TemplateReads;

inline constexpr std::string_view watched_template = "local/config";

// Whether the watched template of the task has `once`.
[[nodiscard]] bool renders_once(const schema::Task& task);

class NodeTemplates {
public:
    NodeTemplates(std::uint32_t node, const Prng& prng) : node_{node}, prng_{prng} {}

    // Returns false if the task has no watched template.
    bool add(World& world, const client::TaskKey& key, const schema::Task& task, bool keeps,
             bool is_recovered);
    void follow(World& world, const client::TaskKey& key);
    void forget(World& world, const client::TaskKey& key);
    // The agent's process has ended. The files stay.
    void stop() { agent_ = {}; }
    void remove_files(const Uuid& allocation);

    // Says how the file of a running task differs from the state; empty if it does not.
    [[nodiscard]] std::string difference(const client::TaskKey& key,
                                         const state::StateView& view) const;
    [[nodiscard]] std::optional<std::string> text_of(const client::TaskKey& key) const;
    // Whether the file holds `lease` only until its `wait` and the next rendering are over.
    [[nodiscard]] bool is_replacing(const client::TaskKey& key, const std::string& lease) const;
    // Whether the file has changed, and its change_mode has not been applied yet.
    [[nodiscard]] bool owes_action(const client::TaskKey& key) const;
    [[nodiscard]] std::size_t lookup_count() const { return agent_.watch.lookup_count(); }

private:
    using FileKey = std::pair<Uuid, std::string>;  // allocation and task
    struct Task {
        client::TaskKey key;
        bool reads_vault{};
        std::shared_ptr<const schema::Template> block;
        std::string needed_variable;  // PATH@NAMESPACE, or empty
        bool has_unreported_change{};
        std::optional<std::string> fetched_lease{};
        // When the latest rendering began, and the latest one that changed the file.
        Instant began_at{};
        std::optional<Instant> updated_at{};
        // For each template of an imported task, which has no `block`.
        std::vector<std::shared_ptr<const TemplateReads>> reads{};
    };
    struct OpenFetch {
        std::string key;
        std::optional<std::uint64_t> request{};  // to a server
    };

    void step(World& world, templates::Effects effects = {});
    void carry_out(World& world, const templates::Effect& effect);
    void begin_work(World& world, const templates::Work& effect);
    void fetch(World& world, const templates::Fetch& effect);
    void fetch_credential(World& world, const templates::Fetch& effect);
    void end_fetch(World& world, templates::FetchId id, Result<templates::Fetched> fetched);
    [[nodiscard]] std::optional<std::string> render(const World& world, templates::TaskId id,
                                                    templates::Effects& effects);
    static void note_update(World& world, Task& task);
    void report_change(World& world, const client::TaskFilesChanged& change);
    [[nodiscard]] templates::WorkDone work(World& world, const templates::Work& work,
                                           templates::Effects& effects);

    // ---- node_imported_templates.cpp
    // Returns false if no template of the task follows anything that the simulation can change.
    bool add_imported(World& world, templates::TaskSpec spec, const schema::Task& task);
    // Returns false if the lookup is not that of a service.
    bool fetch_service(World& world, const templates::Fetch& effect);
    [[nodiscard]] templates::WorkDone work_on_import(World& world, const templates::Work& work,
                                                     templates::Effects& effects);

    std::uint32_t node_;
    Prng prng_;
    std::map<FileKey, std::string> files_;
    // For each lookup, the instances that the real catalog had, as this node has first seen them.
    std::map<std::string, std::map<std::string, schema::JsonValue>> imported_instances_;
    struct Agent {
        templates::Watch watch{templates::LookupLimits{}};
        std::map<templates::TaskId, Task> tasks;
        std::map<client::TaskKey, templates::TaskId> ids;
        std::map<templates::FetchId, OpenFetch> fetches;
        std::optional<Instant> wake_at;
    } agent_;
};

}  // namespace drover::sim
