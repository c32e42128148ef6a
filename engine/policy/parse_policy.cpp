// Converts the syntax tree of a policy into a Policy. The parser records each problem, skips the
// offending entry and continues. parse_policy() reports the problems; parse_stored_policy() ignores
// them.
#include <algorithm>
#include <set>
#include <span>
#include <utility>

#include "engine/base/near.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/hcl/encoding.hpp"
#include "engine/policy/policy.hpp"
#include "engine/policy/text.hpp"
#include "engine/policy/vocabulary.hpp"

namespace drover::acl {
namespace {

constexpr std::size_t problem_count_max = 20;

// The characters, besides letters and digits, that are allowed in the names of one kind of rule.
struct Naming {
    std::string_view block;
    std::string_view besides;
    std::string_view remedy;
};
constexpr Naming namespace_names{"namespace", "-*",
                                 "write 1 to 128 letters, digits and -, or * for any of them"};
constexpr Naming pool_names{"node_pool", "-_*",
                            "write 1 to 128 letters, digits, - and _, or * for any of them"};
constexpr Naming volume_names{"host_volume", "-_*", pool_names.remedy};
constexpr Naming path_names{
    "path", "-_~/*",
    "write 1 to 128 letters, digits, -, _, ~ and /, or * for any of them, without a / in front"};

constexpr std::span<const Word<Scope>> scopes{scope_words};
constexpr Word<Level> level_words[]{
    {"deny", Level::deny}, {"read", Level::read}, {"write", Level::write}, {"list", Level::list}};
constexpr std::span<const Word<Level>> plugin_levels{level_words};
constexpr std::span<const Word<Level>> levels = plugin_levels.first(3);

template <class Meaning>
const Meaning* find(std::span<const Word<Meaning>> words, std::string_view text) {
    const auto found = std::ranges::find(words, text, &Word<Meaning>::text);
    return found == words.end() ? nullptr : &found->meaning;
}

template <class Meaning>
std::vector<std::string> texts(std::span<const Word<Meaning>> words) {
    std::vector<std::string> texts;
    for (const auto& word : words) texts.emplace_back(word.text);
    return texts;
}

// Suggests the closest valid word, or lists all valid words.
std::string remedy(std::string_view written, const std::vector<std::string>& known) {
    if (const auto meant = closest(written, known)) return "did you mean " + quoted(*meant) + "?";
    std::string all;
    for (const std::string& one : known) all += (all.empty() ? "" : ", ") + one;
    return "known: " + all;
}

class Reader {
public:
    explicit Reader(const hcl::SourceText& source) : source_{source} {}

    Policy read(const Entry& top) {
        Policy policy;
        std::set<Scope> seen;
        for (const Entry& entry : top.entries) {
            if (entry.name == "namespace") {
                for (const Entry* rule : named(entry)) read_namespace(*rule, policy.namespaces);
            } else if (entry.name == "node_pool") {
                for (const Entry* rule : named(entry)) {
                    read_rule(*rule, pool_names, policy.node_pools);
                }
            } else if (entry.name == "host_volume") {
                for (const Entry* rule : named(entry)) {
                    read_rule(*rule, volume_names, policy.host_volumes);
                }
            } else if (const Scope* scope = find(scopes, entry.name)) {
                if (!seen.insert(*scope).second) report_twice(entry);
                read_scope(entry, *scope, policy);
            } else {
                std::vector<std::string> known = texts(scopes);
                known.insert(known.begin(), {"namespace", "node_pool", "host_volume"});
                report_unknown(entry, "a policy", known);
            }
        }
        return policy;
    }

    // Returns the problems in source order.
    hcl::Diagnostics problems() && {
        std::ranges::stable_sort(
            problems_, {}, [](const hcl::Diagnostic& problem) { return problem.range.start.byte; });
        return std::move(problems_);
    }

private:
    void report(const hcl::Range& range, std::string summary, std::string detail) {
        if (problems_.size() == problem_count_max) return;
        problems_.push_back(hcl::diagnose(source_, range, std::move(summary), std::move(detail)));
    }
    void report_twice(const Entry& entry) {
        report(entry.name_range, quoted(entry.name) + " is there twice", "write it once");
    }
    void report_unknown(const Entry& entry, std::string_view where,
                        const std::vector<std::string>& known) {
        report(entry.name_range, quoted(entry.name) + " is not known in " + std::string{where},
               remedy(entry.name, known));
    }

    // Returns the entries of a block. In JSON, a block is an object or a list of objects.
    std::vector<const Entry*> inside(const Entry& entry) {
        std::vector<const Entry*> found;
        const bool listed = entry.kind == Entry::Kind::list;
        for (const Entry& body : listed ? std::span{entry.entries} : std::span{&entry, 1}) {
            if (body.kind == Entry::Kind::section) {
                for (const Entry& one : body.entries) found.push_back(&one);
            } else {
                report(entry.name_range, quoted(entry.name) + " must be a block",
                       "write " + clean_text(entry.name, 40) + " { ... }");
            }
        }
        return found;
    }

    // Returns the rules of a labelled block. Each rule's name is its label.
    std::vector<const Entry*> named(const Entry& entry) {
        if (entry.labels.value_or(1) == 1) return inside(entry);
        report(entry.name_range,
               entry.name + (*entry.labels == 0 ? " has no name" : " has two names"),
               "write " + entry.name + " \"NAME\" { ... }");
        return {};
    }

    std::vector<const Entry*> unnamed(const Entry& entry) {
        if (entry.labels.value_or(0) == 0) return inside(entry);
        report(entry.name_range, entry.name + " takes no name", "write " + entry.name + " { ... }");
        return {};
    }

    // Reports duplicate entries in a rule. `variables` blocks may repeat: their paths are merged.
    std::vector<const Entry*> once(std::vector<const Entry*> entries) {
        std::set<std::string_view> seen;
        for (const Entry* one : entries) {
            if (!seen.insert(one->name).second && one->name != "variables") report_twice(*one);
        }
        return entries;
    }

    bool check_name(const Entry& rule, const Naming& naming) {
        const std::string& name = rule.name;
        const bool valid = !name.empty() && name.size() <= 128 && name.front() != '/' &&
                           std::ranges::all_of(name, [&](char c) {
                               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') ||
                                      (c >= '0' && c <= '9') || naming.besides.contains(c);
                           });
        if (!valid) {
            report(rule.name_range,
                   "invalid " + std::string{naming.block} + " name " + quoted(name),
                   std::string{naming.remedy});
        }
        return valid;
    }

    template <class Meaning>
    const Meaning* word(const Entry& entry, std::string_view what,
                        std::span<const Word<Meaning>> words) {
        if (entry.kind != Entry::Kind::text) {
            report(entry.range, std::string{what} + " must be text", "write it in double quotes");
            return nullptr;
        }
        const Meaning* meaning = find(words, entry.text);
        if (meaning == nullptr) {
            report(entry.range, std::string{what} + " " + quoted(entry.text) + " is not known here",
                   remedy(entry.text, texts(words)));
        }
        return meaning;
    }

    // Parses a `policy` or `capabilities` entry. Returns false for any other entry.
    template <class Capability>
    bool take(const Entry& entry, Capabilities<Capability>& into) {
        const Vocabulary<Capability>& words = vocabulary<Capability>();
        if (entry.name == "policy" && !words.policies.empty()) {
            if (const auto* meaning = word(entry, "policy", words.policies)) into |= *meaning;
            return true;
        }
        if (entry.name != "capabilities") return false;
        if (entry.kind != Entry::Kind::list) {
            report(entry.range, "capabilities must be a list",
                   "write capabilities = [\"" + std::string{words.capabilities[1].text} + "\"]");
            return true;
        }
        for (const Entry& item : entry.entries) {
            if (const auto* one = word(item, "capability", words.capabilities)) into |= {*one};
        }
        return true;
    }

    template <class Capability>
    void read_rule(const Entry& entry, const Naming& naming, std::vector<Rule<Capability>>& rules) {
        if (!check_name(entry, naming)) return;
        Rule<Capability>& rule = rules.emplace_back(Rule<Capability>{entry.name, {}});
        for (const Entry* one : once(inside(entry))) {
            if (take(*one, rule.capabilities)) continue;
            std::vector<std::string> known{"capabilities"};
            if (!vocabulary<Capability>().policies.empty()) known.emplace_back("policy");
            report_unknown(*one, naming.block, known);
        }
    }

    void read_namespace(const Entry& entry, std::vector<NamespaceRule>& rules) {
        if (!check_name(entry, namespace_names)) return;
        NamespaceRule& rule = rules.emplace_back(NamespaceRule{entry.name, {}, {}});
        for (const Entry* one : once(inside(entry))) {
            if (take(*one, rule.capabilities)) continue;
            if (one->name == "variables") {
                read_variables(*one, rule.variables);
            } else {
                report_unknown(*one, "namespace", {"capabilities", "policy", "variables"});
            }
        }
    }

    void read_variables(const Entry& entry, std::vector<Rule<VariableCapability>>& rules) {
        for (const Entry* one : unnamed(entry)) {
            if (one->name == "path") {
                for (const Entry* rule : named(*one)) read_rule(*rule, path_names, rules);
            } else {
                report_unknown(*one, "variables", {"path"});
            }
        }
    }

    void read_scope(const Entry& entry, Scope scope, Policy& policy) {
        Level& level = policy.level(scope);
        const bool capable = scope == Scope::operator_;
        const std::size_t problems_before = problems_.size();
        const std::vector<const Entry*> all = once(unnamed(entry));
        for (const Entry* one : all) {
            const bool taken = capable && take(*one, policy.operator_capabilities);
            if (one->name == "policy") {
                const auto words = scope == Scope::plugin ? plugin_levels : levels;
                const Level* said = taken ? find(words, one->text) : word(*one, "policy", words);
                if (said != nullptr) level = std::max(level, *said);
            } else if (!taken) {
                report_unknown(*one, entry.name, {"policy"});
            }
        }
        if (policy.operator_capabilities.is_denied()) policy.level(Scope::operator_) = Level::deny;
        if (all.empty() && problems_.size() == problems_before) {
            report(entry.name_range, entry.name + " is empty", "write policy = \"read\"");
        }
    }

    const hcl::SourceText& source_;
    hcl::Diagnostics problems_{};
};

struct ParsedPolicy {
    Policy policy;
    hcl::Diagnostics problems;
};

hcl::Outcome<ParsedPolicy> read(std::string_view text) {
    const hcl::SourceText source{"policy", std::string{hcl::without_byte_order_mark(text)}};
    const auto top = read_text(source);
    if (!top) return tl::unexpected{top.error()};
    Reader reader{source};
    Policy policy = reader.read(*top);
    return ParsedPolicy{std::move(policy), std::move(reader).problems()};
}

tl::unexpected<Error> refuse(const hcl::Diagnostics& problems) {
    return fail(Errc::invalid_argument, hcl::to_text(problems));
}

}  // namespace

Result<Policy> parse_policy(std::string_view text) {
    auto parsed = read(text);
    if (!parsed) return refuse(parsed.error());
    if (!parsed->problems.empty()) return refuse(parsed->problems);
    const bool blank = text.find_first_not_of(" \t\r\n") == std::string_view::npos;
    if (!blank && parsed->policy == Policy{}) {
        return fail(Errc::invalid_argument,
                    "policy: there is no rule in it; write one, such as "
                    "namespace \"default\" { policy = \"read\" }");
    }
    return std::move(parsed->policy);
}

Result<Policy> parse_stored_policy(std::string_view text) {
    auto parsed = read(text);
    if (!parsed) return refuse(parsed.error());
    return std::move(parsed->policy);
}

}  // namespace drover::acl
