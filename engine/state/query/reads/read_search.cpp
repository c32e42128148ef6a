// Fuzzy search: finds a substring of names across several tables.
#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "engine/state/query/listing.hpp"
#include "engine/state/query/read.hpp"
#include "engine/state/query/shown_csi.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

using Scope = std::initializer_list<std::string_view>;

constexpr std::int32_t ids_found_max = 20;

std::string in_lower_case(std::string_view text) {
    std::string lower{text};
    for (char& c : lower) {
        if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
    }
    return lower;
}

std::string found_id(const auto& row) { return to_uuid(row.id()).text(); }
std::string found_id(const schema::ScalingPolicy& policy) { return policy.id(); }

// The matches of one search, by context.
class SearchResults {
public:
    explicit SearchResults(const ReadContext& question)
        : read{question},
          options_{question.query.fuzzy_search()},
          text_{in_lower_case(options_.text())} {}

    [[nodiscard]] bool is_in_namespace(std::string_view namespace_) const {
        return read.namespace_ == "*" || namespace_ == read.namespace_;
    }

    // Rows hidden from the caller do not count towards the limit, or truncation would reveal them.
    template <class Rows, class Wanted, class Look>
    void scan_rows(const char* context, const Rows& rows, Wanted wanted, Look visit) {
        bool& is_truncated = contexts_[context].is_truncated;
        std::int32_t looked_at = 0;
        for (const auto& row : rows) {
            if (!read.budget.count(1)) return;
            if (!wanted(*row) || !read.acl_filter.sees(*row)) continue;
            read.budget.begin_row();
            if (looked_at++ >= options_.limit_query()) return void(is_truncated = true);
            visit(*row);
        }
    }

    void offer(const char* context, std::string_view name, Scope scope) {
        if (!read.budget.spend_on_search(name.size(), text_.size())) return;
        const std::size_t place = in_lower_case(name).find(text_);
        if (place == std::string::npos) return;
        Context& found = contexts_[context];
        if (std::ssize(found.matches) >= options_.limit_results())
            return void(found.is_truncated = true);
        std::size_t bytes = name.size();
        for (const std::string_view part : scope) bytes += part.size();
        if (!read.budget.spend(bytes / 8)) return;
        found.matches.push_back({place, std::string{name}, {scope.begin(), scope.end()}});
    }

    // For rows without a name, the search text is matched as an ID prefix.
    template <class Tree, class NamespaceOf>
    void find_ids(const char* context, const Tree& tree, NamespaceOf namespace_of) {
        Context& found = contexts_[context];
        Query page;
        page.set_prefix(text_);
        page.set_per_page(ids_found_max);
        const std::string next = list_by_id(
            tree, page,
            [&](const auto& row) {
                return is_in_namespace(namespace_of(*row)) && read.acl_filter.sees(*row);
            },
            [&](const auto& row) { found.matches.push_back({0, found_id(*row), {}}); });
        found.is_truncated = !next.empty();
    }

    // Writes the matches to the response, sorted by match position and then by name length.
    void write_response() {
        auto& out = *read.response.mutable_fuzzy_matches();
        for (auto& [name, found] : contexts_) {
            std::ranges::stable_sort(found.matches, {}, [](const Match& match) {
                return std::tuple{match.place, match.name.size(), std::string_view{match.name}};
            });
            auto& context = *out.add_contexts();
            context.set_name(name);
            context.set_is_truncated(found.is_truncated);
            for (const Match& match : found.matches) {
                auto& told = *context.add_matches();
                told.set_id(match.name);
                for (const std::string& part : match.scope) told.add_scope(part);
            }
        }
    }

    const ReadContext& read;

private:
    struct Match {
        std::size_t place;
        std::string name;
        std::vector<std::string> scope;
    };
    struct Context {
        std::vector<Match> matches;
        bool is_truncated = false;
    };

    const schema::FuzzySearch& options_;
    const std::string text_;
    std::map<std::string, Context> contexts_;
};

// The key in a driver's config that names the image, command or class to run.
struct Program {
    std::string_view driver, key;
    const char* context;
};
constexpr std::array programs{
    Program{"docker", "image", "images"}, Program{"podman", "image", "images"},
    Program{"exec", "command", "commands"}, Program{"raw_exec", "command", "commands"},
    Program{"java", "class", "classes"}};

void search_task(SearchResults& findings, const schema::Task& task, Scope scope) {
    for (const auto& service : task.services()) findings.offer("services", service.name(), scope);
    const auto program = std::ranges::find(programs, task.driver(), &Program::driver);
    if (program == programs.end()) return;
    for (const auto& pair : task.config()) {
        if (pair.key() == program->key)
            findings.offer(program->context, pair.value().text(), scope);
    }
}

void search_job(SearchResults& findings, const schema::Job& job) {
    const std::string& space = job.namespace_();
    findings.offer("jobs", job.name(), {space, job.id()});
    for (const auto& group : job.task_groups()) {
        findings.offer("groups", group.name(), {space, job.id()});
        for (const auto& service : group.services())
            findings.offer("services", service.name(), {space, job.id(), group.name()});
        for (const auto& task : group.tasks()) {
            findings.offer("tasks", task.name(), {space, job.id(), group.name()});
            search_task(findings, task, {space, job.id(), group.name(), task.name()});
        }
    }
}

void search_context(SearchResults& findings, const std::string& context) {
    const StateView& view = findings.read.view;
    const auto any = [](const auto&) { return true; };
    const auto own_namespace = [](const auto& row) -> std::string_view { return row.namespace_(); };
    const auto here = [&](const auto& row) { return findings.is_in_namespace(row.namespace_()); };
    if (context == "jobs") {
        // Searching inside a job needs read-job; list-jobs is not enough.
        const auto is_readable = [&](const schema::Job& job) {
            return here(job) && findings.read.acl_filter.may_read_jobs(job.namespace_());
        };
        findings.scan_rows("jobs", view.jobs(), is_readable,
                           [&](const schema::Job& job) { search_job(findings, job); });
    } else if (context == "allocs") {
        findings.scan_rows(
            "allocs", view.allocations(), [&](const AllocationRow& row) { return here(row.body); },
            [&](const AllocationRow& row) {
                findings.offer("allocs", row.body.name(), {row.body.namespace_(), row.id.text()});
            });
    } else if (context == "nodes") {
        findings.scan_rows("nodes", view.nodes(), any, [&](const schema::Node& node) {
            findings.offer("nodes", node.name(), {to_uuid(node.id()).text()});
        });
    } else if (context == "node_pools") {
        findings.scan_rows("node_pools", all_node_pools(view.tables()), any, [&](const auto& pool) {
            findings.offer("node_pools", pool.name(), {pool.name()});
        });
    } else if (context == "namespaces") {
        findings.scan_rows(
            "namespaces", all_namespaces(view.tables()), any,
            [&](const auto& space) { findings.offer("namespaces", space.name(), {}); });
    } else if (context == "vars") {
        findings.scan_rows("vars", view.tables().of<Variables>().all(), here,
                           [&](const schema::Variable& row) {
                               findings.offer("vars", row.path(), {row.namespace_(), row.path()});
                           });
    } else if (context == "host_volumes") {
        findings.scan_rows("host_volumes", view.tables().derived.volumes_by_name.all(), here,
                           [&](const schema::HostVolume& row) {
                               findings.offer("host_volumes", row.name(),
                                              {row.namespace_(), found_id(row)});
                           });
    } else if (context == "volumes") {
        findings.scan_rows("volumes", view.tables().of<CsiVolumes>().all(), here,
                           [&](const schema::CsiVolume& row) {
                               findings.offer("volumes", row.id(), {row.namespace_(), row.id()});
                           });
    } else if (context == "plugins") {
        for (const auto& [id, summary] : csi_plugins(view)) {
            if (findings.read.acl_filter.sees(summary.plugin)) findings.offer("plugins", id, {});
        }
    } else if (context == "evals") {
        findings.find_ids("evals", view.tables().of<Evaluations>(), own_namespace);
    } else if (context == "deployment") {
        findings.find_ids("deployment", view.tables().of<Deployments>(), own_namespace);
    } else if (context == "scaling_policy") {
        findings.find_ids("scaling_policy", view.scaling_policies(), namespace_of_target);
    }
}

void search_names(const ReadContext& read) {
    const auto& named = read.query.fuzzy_search().contexts();
    SearchResults findings{read};
    for (const std::string& context : std::set<std::string>{named.begin(), named.end()})
        search_context(findings, context);
    findings.write_response();
}

constexpr std::array searched_tables{Table::jobs,        Table::allocations, Table::nodes,
                                     Table::node_pools,  Table::namespaces,  Table::variables,
                                     Table::evaluations, Table::deployments, Table::host_volumes,
                                     Table::csi_volumes, Table::csi_nodes};

constexpr std::array reads{
    Read{Query::kFuzzySearch, search_names,
         [](const StateView& view, const ReadRequest&) -> IndexSource {
             std::uint64_t index = 0;
             for (const Table table : searched_tables)
                 index = std::max(index, view.table_index(table));
             return {index};
         },
         [](const ReadRequest&) {
             std::vector<WatchKey> keys;
             for (const Table table : searched_tables) keys.push_back(watch_any(table));
             return keys;
         }},
};

}  // namespace

std::span<const Read> search_reads() { return reads; }

}  // namespace drover::state
