#include "sim/scenario/suggestion.hpp"

#include <algorithm>
#include <map>

#include "engine/base/near.hpp"
#include "engine/base/strings.hpp"

namespace drover::sim {
namespace {

using Names = std::vector<std::string>;

constexpr std::size_t guesses_max = 3, listed_max = 16, word_size_max = 60;

// Each line has the words that people bring from other tools, and then ours. One word may mean a
// verb in one place and a key in another, so only the names that are known there are suggested.
constexpr std::string_view synonyms = R"(
deploy redeploy update-job run run-job job-run submit submit-job rollout release-job = register-job
update apply release push = register-job
rollback roll-back revert undo = revert-job
scale resize scale-up scale-down = scale-job
delete-job remove-job purge-job deregister-job kill-job = stop-job
cordon disable taint = make-ineligible
uncordon enable = make-eligible undrain
evacuate evict = drain
cut cut-off isolate disconnect split netsplit unplug blackhole = partition
reconnect recover repair unpartition rejoin = heal
power-off poweroff shutdown shut-down fail die down outage fail-node kill-node lose-node = crash
power-cycle reset patch = reboot
start boot power-on start-node = restart
freeze hang = pause
latency lag slow-network = delay
packet-loss = loss
backup = save-snapshot
restore = restore-snapshot
gc = collect-garbage
kill-task kill-tasks crash-task crash-tasks kill-alloc fail-task oom = exit-tasks
action verb = do
duration downtime lasting until length = for phases
time start start-at = at
if on condition = when
interval stagger spacing delay wait = gap
timeout = deadline converge
node nodes machine server on = target
replicas instances size to = count
force = deadline
all everything = nodes servers
memory ram = mem
mem ram = memory
cores cpus = cpu
dc zone = datacenter
variables var = vars
path jobfile job-file spec jobspec = file
job-id name = id
steps events faults actions = timeline
jobs workload workloads = load
assert assertions invariants conditions = check
invariant never = always
finally at-end = eventually
once reached = sometimes
clients workers = nodes
unhealthy health never-healthy fails-checks = healthy
crash crashes crashing fail fails failing = broken
runtime run-time duration crash-after exit-after fail-after = run_for
startup startup-time start-time healthy-after = ready_after
shutdown-time stop-after = stop_time
now clock elapsed t = time
serving passing ready available up = healthy
alloc.serving alloc.ready alloc.available alloc.up job.healthy service.healthy = alloc.healthy
job.running job.count running alloc.count = alloc.running
deployment.reverted deployment.rolled-back rollback = deployment.failed job.version
deployment.succeeded deployment.complete deployment.done = deployment.successful
alloc.blocked alloc.queued job.queued job.waiting job.pending = job.blocked
job.complete job.completed job.launches job.runs = alloc.complete job.children.dead
has-leader quorum leader.exists leader.elected = leader
allocation allocations allocs instance instances = alloc
deploy rollout = deployment
election = raft.leader.elected
split-brain two-leaders = election-safety
overcommit overcommitted = capacity
duplicate duplicates = no-double-place
convergence = converge
data-loss lost-write = durable
)";

std::string normalized(std::string_view word) {
    std::string text = ascii_lower(word);
    std::ranges::replace(text, '_', '-');
    std::ranges::replace(text, ' ', '-');
    return text;
}

Names synonyms_of(std::string_view word) {
    Names names;
    for (const std::string_view line : split(synonyms, '\n', EmptyParts::skip)) {
        const auto words = split(line, ' ');
        const auto ours = std::ranges::find(words, "=");
        if (std::find(words.begin(), ours, word) != ours)
            names.insert(names.end(), ours + 1, words.end());
    }
    return names;
}

Names parts_of(std::string_view name) {
    std::string text = normalized(name);
    std::ranges::replace(text, '.', '-');
    return split<std::string>(text, '-', EmptyParts::skip);
}

bool is_like(const std::string& part, const std::string& known) {
    return part == known || closest(part, {known}) ||
           std::ranges::count(synonyms_of(part), known) > 0;
}

// Finds "drain" for "drain-node", and "alloc.running" for "running_allocations". A name must share
// more than half of the parts of the shorter one, so that "job" alone selects nothing.
Names with_most_parts_of(std::string_view word, const Names& known) {
    const Names parts = parts_of(word);
    std::map<std::pair<std::size_t, std::ptrdiff_t>, Names> by_likeness;
    for (const std::string& name : known) {
        const Names own = parts_of(name);
        const auto shared = static_cast<std::size_t>(std::ranges::count_if(own, [&](auto& one) {
            return std::ranges::any_of(parts, [&](auto& part) { return is_like(part, one); });
        }));
        if (2 * shared > std::min(parts.size(), own.size()))
            by_likeness[{shared, -std::ssize(own)}].push_back(name);
    }
    return by_likeness.empty() ? Names{} : by_likeness.rbegin()->second;
}

Names nearest(std::string_view word, const Names& known) {
    const std::string plain = normalized(word);
    Names names;
    for (const std::string& name : known) {
        if (normalized(name) == plain) return {name};
    }
    for (const std::string& name : synonyms_of(plain)) {
        if (std::ranges::count(known, name) > 0) names.push_back(name);
    }
    if (!names.empty()) return names;
    if (const auto meant = closest(word, known)) return {*meant};
    return with_most_parts_of(word, known);
}

// Returns the names that begin like "alloc.restarts", up to its last dot.
Names family_of(std::string_view word, Names known) {
    const std::string_view family = word.substr(0, word.rfind('.') + 1);
    std::erase_if(known,
                  [&](const auto& name) { return family.empty() || !name.starts_with(family); });
    return known;
}

}  // namespace

std::string suggest(std::string_view word, const Names& known, std::string_view heading) {
    if (known.empty()) return {};
    const bool wants_list = word == "help";
    Names near = wants_list ? Names{} : nearest(word.substr(0, word_size_max), known);
    if (near.empty() && (wants_list || known.size() <= listed_max))
        return "; " + std::string{heading} + ": " + joined(known, ", ");
    const std::string way_to_list =
        "write help in its place to list all " + std::to_string(known.size());
    if (near.empty()) {
        const Names family = family_of(word, known);
        if (family.empty() || family.size() > listed_max) return "; " + way_to_list;
        return "; there are " + joined(family, ", ");
    }
    const bool has_more = near.size() > guesses_max;
    if (has_more) near.resize(guesses_max);
    return "; did you mean \"" + joined(near, "\" or \"") + "\"?" +
           (has_more ? " Or " + way_to_list : "");
}

}  // namespace drover::sim
