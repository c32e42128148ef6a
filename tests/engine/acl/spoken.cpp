#include "tests/engine/acl/spoken.hpp"

#include <algorithm>

#include "engine/base/strings.hpp"

namespace drover::acl::testing {
namespace {

Words word_set(std::string_view text) {
    const auto words = split<std::string>(text, ' ');
    return Words(words.begin(), words.end());
}

// ---- shorthands and implied capabilities

Words meant_by(const std::string& block, const std::string& policy) {
    static const std::map<std::pair<std::string, std::string>, Words> meanings{
        {{"namespace", "read"},
         word_set("list-jobs parse-job read-job csi-list-volume csi-read-volume read-job-scaling "
                  "list-scaling-policies read-scaling-policy host-volume-read")},
        {{"namespace", "write"},
         word_set("list-jobs parse-job read-job csi-list-volume csi-read-volume read-job-scaling "
                  "list-scaling-policies read-scaling-policy host-volume-read scale-job submit-job "
                  "dispatch-job read-logs read-fs alloc-exec alloc-lifecycle csi-mount-volume "
                  "csi-write-volume submit-recommendation host-volume-create")},
        {{"namespace", "scale"},
         word_set("list-scaling-policies read-scaling-policy read-job-scaling scale-job read-job "
                  "submit-recommendation")},
        {{"node_pool", "read"}, {"read"}},
        {{"node_pool", "write"}, {"delete", "read", "write"}},
        {{"host_volume", "read"}, {"mount-readonly"}},
        {{"host_volume", "write"}, {"mount-readonly", "mount-readwrite"}},
    };
    if (policy == "deny") return {"deny"};
    const auto found = meanings.find({block, policy});
    return found == meanings.end() ? Words{} : found->second;
}

// Returns the sets of capabilities that each imply `word`.
std::vector<Words> instead_of(const std::string& word) {
    static const std::map<std::string, std::vector<Words>> stand_ins{
        {"parse-job", {{"submit-job"}}},
        {"scale-job", {{"submit-job"}}},
        {"register-job", {{"submit-job"}}},
        {"revert-job", {{"submit-job"}}},
        {"purge-job", {{"submit-job"}}},
        {"deregister-job", {{"submit-job"}, {"purge-job"}}},
        {"evaluate-job", {{"submit-job"}}},
        {"plan-job", {{"submit-job"}}},
        {"tag-job-version", {{"submit-job"}}},
        {"stable-job", {{"submit-job"}}},
        {"force-periodic-job", {{"submit-job"}, {"dispatch-job"}}},
        {"fail-deployment", {{"submit-job"}}},
        {"pause-deployment", {{"submit-job"}}},
        {"promote-deployment", {{"submit-job"}}},
        {"unblock-deployment", {{"submit-job"}}},
        {"cancel-deployment", {{"submit-job"}}},
        {"set-alloc-health-deployment", {{"submit-job"}}},
        {"gc-allocation", {{"submit-job"}}},
        {"pause-allocation", {{"submit-job"}}},
        {"delete-service-registration", {{"submit-job"}}},
        {"read-logs", {{"read-fs"}}},
        {"read-job-scaling", {{"read-job"}}},
        {"list-scaling-policies", {{"list-jobs", "read-job"}}},
        {"read-scaling-policy", {{"list-jobs", "read-job"}}},
        {"csi-read-volume", {{"read-job"}, {"csi-write-volume"}, {"csi-mount-volume"}}},
        {"csi-list-volume",
         {{"list-jobs"},
          {"read-job"},
          {"csi-read-volume"},
          {"csi-write-volume"},
          {"csi-mount-volume"}}},
        {"host-volume-delete", {{"host-volume-write"}}},
        {"host-volume-register", {{"host-volume-write"}}},
        {"host-volume-create", {{"host-volume-write"}, {"host-volume-register"}}},
        {"host-volume-read",
         {{"host-volume-write"}, {"host-volume-register"}, {"host-volume-create"}}},
        {"list", {{"read"}}},
        {"mount-readonly", {{"mount-readwrite"}}},
    };
    const auto found = stand_ins.find(word);
    return found == stand_ins.end() ? std::vector<Words>{} : found->second;
}

bool allow(const Words& said, const std::string& word) {
    if (said.contains("deny")) return false;
    std::vector<Words> enough = instead_of(word);
    enough.push_back({word});
    return std::ranges::any_of(enough, [&](const Words& all) {
        return std::ranges::all_of(all, [&](const auto& one) { return said.contains(one); });
    });
}

// ---- rule matching

bool match(const std::string& pattern, const std::string& name) {
    if (pattern.empty()) return name.empty();
    if (pattern[0] == '*') {
        return match(pattern.substr(1), name) || (!name.empty() && match(pattern, name.substr(1)));
    }
    return !name.empty() && pattern[0] == name[0] && match(pattern.substr(1), name.substr(1));
}

// Counts the characters of `name` that the pattern's stars match.
long distance(const std::string& pattern, const std::string& name) {
    return static_cast<long>(name.size()) - static_cast<long>(pattern.size()) +
           std::ranges::count(pattern, '*');
}

Words said_of(const std::string& pattern, const std::vector<Named>& rules) {
    Words all;
    for (const auto& [name, words] : rules) {
        if (name == pattern) all.insert(words.begin(), words.end());
    }
    return all;
}

bool is_there(const std::string& pattern, const std::vector<Named>& rules) {
    return std::ranges::any_of(rules, [&](const Named& rule) { return rule.first == pattern; });
}

std::optional<std::string> closest_pattern(const std::string& name,
                                           const std::vector<Named>& rules) {
    std::optional<std::string> best;
    for (const auto& [pattern, words] : rules) {
        if (!match(pattern, name)) continue;
        const bool better = !best || distance(pattern, name) < distance(*best, name) ||
                            (distance(pattern, name) == distance(*best, name) && pattern > *best);
        if (better) best = pattern;
    }
    return best;
}

// ---- policy text

std::string quoted_list(const Words& words) {
    std::string text;
    for (const auto& word : words) text += (text.empty() ? "\"" : ", \"") + word + "\"";
    return "[" + text + "]";
}

std::string hcl_of(const SpokenRule& rule) {
    std::string text = rule.block + " \"" + rule.name + "\" {\n";
    if (!rule.policy.empty()) text += "  policy = \"" + rule.policy + "\"\n";
    if (!rule.capabilities.empty()) {
        text += "  capabilities = " + quoted_list(rule.capabilities) + "\n";
    }
    if (!rule.variables.empty()) {
        text += "  variables {\n";
        for (const auto& [path, words] : rule.variables) {
            text += "    path \"" + path + "\" {\n      capabilities = " + quoted_list(words) +
                    "\n    }\n";
        }
        text += "  }\n";
    }
    return text + "}\n";
}

std::string json_of(const SpokenRule& rule) {
    std::vector<std::string> members;
    if (!rule.policy.empty()) members.push_back("\"policy\": \"" + rule.policy + "\"");
    if (!rule.capabilities.empty()) {
        members.push_back("\"capabilities\": " + quoted_list(rule.capabilities));
    }
    if (!rule.variables.empty()) {
        std::vector<std::string> paths;
        for (const auto& [path, words] : rule.variables) {
            paths.push_back("\"" + path + "\": {\"capabilities\": " + quoted_list(words) + "}");
        }
        members.push_back("\"variables\": {\"path\": {" + joined(paths, ", ") + "}}");
    }
    return "\"" + rule.block + "\": {\"" + rule.name + "\": {" + joined(members, ", ") + "}}";
}

}  // namespace

std::string text_of(const SpokenPolicy& policy, Language language) {
    std::string hcl;
    std::vector<std::string> members;
    for (const auto& rule : policy.rules) {
        hcl += hcl_of(rule);
        members.push_back(json_of(rule));
    }
    for (const auto& [scope, level] : policy.scopes) {
        hcl += scope + " { policy = \"" + level + "\" }\n";
        members.push_back("\"" + scope + "\": {\"policy\": \"" + level + "\"}");
    }
    return language == Language::hcl ? hcl : "{" + joined(members, ", ") + "}";
}

std::vector<Named> Twin::rules_of(const std::string& block) const {
    std::vector<Named> rules;
    for (const auto& policy : policies_) {
        for (const auto& rule : policy.rules) {
            if (rule.block != block) continue;
            Words words = rule.capabilities;
            words.merge(meant_by(block, rule.policy));
            rules.emplace_back(rule.name, words);
        }
    }
    return rules;
}

bool Twin::allows(const std::string& block, const std::string& name,
                  const std::string& word) const {
    const std::vector<Named> rules = rules_of(block);
    if (is_there(name, rules)) return allow(said_of(name, rules), word);
    const auto pattern = closest_pattern(name, rules);
    return pattern && allow(said_of(*pattern, rules), word);
}

bool Twin::allows_somewhere(const std::string& word) const {
    const std::vector<Named> rules = rules_of("namespace");
    return std::ranges::any_of(
        rules, [&](const Named& rule) { return allow(said_of(rule.first, rules), word); });
}

// A variable is matched as one string: its namespace, a NUL character (which sorts first), and its
// path.
bool Twin::allows_variable(const std::string& space, const std::string& path,
                           const std::string& word) const {
    const std::vector<Named> spaces = rules_of("namespace");
    const auto deciding =
        is_there(space, spaces) ? std::optional{space} : closest_pattern(space, spaces);
    if (deciding && said_of(*deciding, spaces).contains("deny")) return false;

    std::vector<Named> rules;
    for (const auto& policy : policies_) {
        for (const auto& rule : policy.rules) {
            for (const auto& [of_path, words] : rule.variables) {
                rules.emplace_back(rule.name + '\0' + of_path, words);
            }
        }
    }
    const std::string name = space + '\0' + path;
    if (is_there(name, rules)) return allow(said_of(name, rules), word);
    if (workload_ && workload_->front() == space) {
        std::string own = "nomad/jobs";
        std::set<std::string> all{own};
        for (std::size_t i = 1; i < workload_->size(); ++i)
            all.insert(own += "/" + (*workload_)[i]);
        if (all.contains(path)) return word == "list" || word == "read";
    }
    const auto pattern = closest_pattern(name, rules);
    return pattern && allow(said_of(*pattern, rules), word);
}

bool Twin::may(const std::string& scope, const std::string& wanted) const {
    Words said;
    for (const auto& policy : policies_) {
        if (const auto found = policy.scopes.find(scope); found != policy.scopes.end()) {
            said.insert(found->second);
        }
    }
    if (said.contains("deny")) return false;
    if (said.contains("write")) return true;
    if (said.contains("read")) return wanted != "write";
    return said.contains("list") && wanted == "list";
}

}  // namespace drover::acl::testing
