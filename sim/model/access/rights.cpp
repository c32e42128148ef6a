#include "sim/model/access/rights.hpp"

#include <algorithm>

#include "sim/model/access/messages.hpp"

namespace drover::sim::model::access {
namespace {

struct Inclusion {
    std::string_view blocks;
    std::string_view needs_all;
    std::string_view granted;
};

constexpr Inclusion inclusions[]{
    {"namespace node_pool host_volume operator agent node plugin", "policy=write", "policy=read"},
    {"plugin", "policy=read", "policy=list"},
    {"namespace", "policy=read",
     "list-jobs parse-job read-job list-scaling-policies read-scaling-policy read-job-scaling "
     "csi-read-volume csi-list-volume host-volume-read"},
    {"namespace", "policy=write",
     "submit-job dispatch-job read-logs read-fs alloc-exec alloc-lifecycle scale-job "
     "submit-recommendation csi-write-volume csi-mount-volume host-volume-create"},
    {"namespace", "policy=scale",
     "read-job list-scaling-policies read-scaling-policy read-job-scaling scale-job "
     "submit-recommendation"},
    {"namespace", "submit-job",
     "parse-job register-job revert-job deregister-job purge-job evaluate-job plan-job "
     "tag-job-version stable-job force-periodic-job fail-deployment pause-deployment "
     "promote-deployment unblock-deployment cancel-deployment set-alloc-health-deployment "
     "gc-allocation pause-allocation delete-service-registration scale-job"},
    {"namespace", "dispatch-job", "force-periodic-job"},
    {"namespace", "purge-job", "deregister-job"},
    {"namespace", "read-fs", "read-logs"},
    {"namespace", "read-job", "read-job-scaling csi-read-volume"},
    {"namespace", "list-jobs", "csi-list-volume"},
    {"namespace", "list-jobs read-job", "list-scaling-policies read-scaling-policy"},
    {"namespace", "csi-write-volume", "csi-read-volume"},
    {"namespace", "csi-mount-volume", "csi-read-volume"},
    {"namespace", "csi-read-volume", "csi-list-volume"},
    {"namespace", "host-volume-write", "host-volume-register host-volume-delete"},
    {"namespace", "host-volume-register", "host-volume-create"},
    {"namespace", "host-volume-create", "host-volume-read"},
    {"variables", "read", "list"},
    {"node_pool", "policy=read", "read"},
    {"node_pool", "policy=write", "write delete"},
    {"host_volume", "policy=read", "mount-readonly"},
    {"host_volume", "policy=write", "mount-readwrite"},
    {"host_volume", "mount-readwrite", "mount-readonly"},
    {"operator", "policy=read", "license-read"},
    {"operator", "policy=write", "snapshot-save keyring-read keyring-rotate keyring-delete"},
};

bool matches_glob(std::string_view pattern, std::string_view name) {
    if (pattern.empty()) return name.empty();
    if (pattern.front() != '*')
        return name.starts_with(pattern.front()) && matches_glob(pattern.substr(1), name.substr(1));
    return matches_glob(pattern.substr(1), name) ||
           (!name.empty() && matches_glob(pattern, name.substr(1)));
}

// Returns how many characters of the name the pattern's wildcards match.
std::ptrdiff_t glob_distance(std::string_view pattern, std::string_view name) {
    return std::ssize(name) - std::ssize(pattern) + std::ranges::count(pattern, '*');
}

}  // namespace

std::string_view rule_for(const Rules& rules, const RuleName& object) {
    if (const auto exact = rules.find(object); exact != rules.end()) return exact->second;
    std::string_view closest;
    std::ptrdiff_t shortest = std::ssize(object.label) + std::ssize(object.path);
    // The rules are in byte order, so the later of two equally close ones wins.
    for (const auto& [name, words] : rules) {
        if (name.block != object.block || !matches_glob(name.label, object.label) ||
            !matches_glob(name.path, object.path))
            continue;
        const auto distance =
            glob_distance(name.label, object.label) + glob_distance(name.path, object.path);
        if (distance > shortest) continue;
        shortest = distance;
        closest = words;
    }
    return closest;
}

bool denies(std::string_view rule) {
    return has_word(rule, "deny") || has_word(rule, "policy=deny");
}

bool grants(std::string_view block, std::string_view rule, std::string_view capability) {
    if (rule.empty() || denies(rule)) return false;
    const auto is_granted = [&](std::string_view needed) { return grants(block, rule, needed); };
    return has_word(rule, capability) || std::ranges::any_of(inclusions, [&](const Inclusion& one) {
               return has_word(one.granted, capability) && has_word(one.blocks, block) &&
                      std::ranges::all_of(words_of(one.needs_all), is_granted);
           });
}

}  // namespace drover::sim::model::access
