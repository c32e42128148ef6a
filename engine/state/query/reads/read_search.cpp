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

    // Scans the rows in the request's namespace, or all rows if they have no namespace.
    template <class Rows, class Look>
    void scan_rows(const char* context, const Rows& rows, Look visit) {
        scan_rows(context, rows, [this](const auto& row) { return this->is_in_scope(row); }, visit);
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
                return read.selects(namespace_of(*row)) && read.acl_filter.sees(*row);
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
    template <class Row>
    [[nodiscard]] bool is_in_scope([[maybe_unused]] const Row& row) const {
        if constexpr (requires { row.namespace_(); }) return read.selects(row.namespace_());
        return true;
    }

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

void search_table(SearchResults& findings, const char* context, Jobs) {
    // Searching inside a job needs read-job; list-jobs is not enough.
    const auto is_readable = [&](const schema::Job& job) {
        return findings.read.selects(job.namespace_()) &&
               findings.read.acl_filter.may_read_jobs(job.namespace_());
    };
    findings.scan_rows(context, findings.read.view.jobs(), is_readable,
                       [&](const schema::Job& job) { search_job(findings, job); });
}

void search_table(SearchResults& findings, const char* context, Allocations) {
    findings.scan_rows(
        context, findings.read.view.allocations(),
        [&](const AllocationRow& row) { return findings.read.selects(row.body.namespace_()); },
        [&](const AllocationRow& row) {
            findings.offer(context, row.body.name(), {row.body.namespace_(), row.id.text()});
        });
}

void search_table(SearchResults& findings, const char* context, Nodes) {
    findings.scan_rows(context, findings.read.view.nodes(), [&](const auto& row) {
        findings.offer(context, row.name(), {found_id(row)});
    });
}

void search_table(SearchResults& findings, const char* context, NodePools) {
    findings.scan_rows(context, all_node_pools(findings.read.view.tables()),
                       [&](const auto& row) { findings.offer(context, row.name(), {row.name()}); });
}

void search_table(SearchResults& findings, const char* context, Namespaces) {
    findings.scan_rows(context, all_namespaces(findings.read.view.tables()),
                       [&](const auto& row) { findings.offer(context, row.name(), {}); });
}

void search_table(SearchResults& findings, const char* context, Variables) {
    findings.scan_rows(context, findings.read.view.tables().of<Variables>().all(),
                       [&](const auto& row) {
                           findings.offer(context, row.path(), {row.namespace_(), row.path()});
                       });
}

void search_table(SearchResults& findings, const char* context, HostVolumes) {
    findings.scan_rows(context, findings.read.view.tables().derived.volumes_by_name.all(),
                       [&](const auto& row) {
                           findings.offer(context, row.name(), {row.namespace_(), found_id(row)});
                       });
}

void search_table(SearchResults& findings, const char* context, CsiVolumes) {
    findings.scan_rows(
        context, findings.read.view.tables().of<CsiVolumes>().all(),
        [&](const auto& row) { findings.offer(context, row.id(), {row.namespace_(), row.id()}); });
}

void search_table(SearchResults& findings, const char* context, CsiNodes) {
    for (const auto& [id, summary] : csi_plugins(findings.read.view)) {
        if (findings.read.acl_filter.sees(summary.plugin)) findings.offer(context, id, {});
    }
}

// Any other kind is found by its key: by a part of its name, or by a prefix of its UUID.
template <class Kind>
void search_table(SearchResults& findings, const char* context, Kind) {
    const auto& table = findings.read.view.tables().of<Kind>();
    if constexpr (std::is_same_v<typename Kind::Key, std::string>) {
        findings.scan_rows(context, table.all(),
                           [&](const auto& row) { findings.offer(context, Kind::key(row), {}); });
    } else {
        findings.find_ids(context, table,
                          [](const auto& row) -> std::string_view { return row.namespace_(); });
    }
}

template <class Visit>
void for_each_searched_kind(Visit visit) {
    for_each_kind([&]<class Kind>(Kind) {
        if constexpr (!Kind::traits.search_context.empty()) visit(Kind{});
    });
}

void search_context(SearchResults& findings, const std::string& context) {
    for_each_searched_kind([&]<class Kind>(Kind kind) {
        if (context == Kind::traits.search_context) search_table(findings, context.c_str(), kind);
    });
    // Scaling policies are parts of jobs, and have no table.
    if (context == "scaling_policy")
        findings.find_ids(context.c_str(), findings.read.view.scaling_policies(),
                          namespace_of_target);
}

void search_names(const ReadContext& read) {
    const auto& named = read.query.fuzzy_search().contexts();
    SearchResults findings{read};
    for (const std::string& context : std::set<std::string>{named.begin(), named.end()})
        search_context(findings, context);
    findings.write_response();
}

std::vector<Table> searched_tables(const ReadRequest&) {
    std::vector<Table> tables;
    for_each_searched_kind([&]<class Kind>(Kind) { tables.push_back(Kind::table); });
    return tables;
}

constexpr std::array search_read_table{
    read_tables_of<searched_tables>(Query::kFuzzySearch, search_names)};

}  // namespace

std::span<const Read> search_reads() { return search_read_table; }

}  // namespace drover::state
