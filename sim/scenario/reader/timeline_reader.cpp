#include "sim/scenario/reader/timeline_reader.hpp"

#include <algorithm>
#include <functional>

#include "engine/base/quoted.hpp"
#include "engine/base/release.hpp"
#include "engine/state/features.hpp"
#include "engine/views/waits/wait_kinds.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader/references.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/scenario/targets.hpp"
#include "sim/scenario/verbs.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t steps_max = 10'000;

std::string verb_list() {
    std::string list;
    for (const auto& form : verb_forms) list += (list.empty() ? "" : ", ") + std::string{form.name};
    return list;
}

// Reads a step's targets and checks them against the step's verb and the scenario's cluster.
class TargetReader {
public:
    TargetReader(const VerbForm& form, const Scenario& known) : form_{form}, known_{known} {}

    std::vector<Selector> read(Section& section, std::string_view key) const {
        std::vector<Selector> selectors;
        section.each(key, [&](const YAML::Node& item) { selectors.push_back(read_one(item)); });
        return selectors;
    }

private:
    Selector read_one(const YAML::Node& node) const {
        const std::string text = scalar_text(node, "a target");
        auto selector = parse_selector(text);
        if (!selector) throw ReadingError{position_of(node), selector.error().message};
        const std::string verb{form_.name};
        if (selector->kind == Selector::Kind::site &&
            (form_.actors == Actors::servers || form_.actors == Actors::nodes)) {
            throw ReadingError{position_of(node),
                               verb +
                                   " does not act on both servers and nodes; write "
                                   "server(datacenter=NAME) or node(datacenter=NAME)"};
        }
        if (form_.actors == Actors::servers && selector->means_nodes()) {
            throw ReadingError{position_of(node),
                               verb + " acts on servers, and " + text +
                                   " is a node; write leader, follower, server(N) or random"};
        }
        if (form_.actors == Actors::nodes && !selector->means_nodes()) {
            throw ReadingError{position_of(node),
                               verb + " acts on nodes, and " + text +
                                   " is a server; write node(N), node(random), node(pool=NAME; N) "
                                   "or holder(alloc=JOB[N])"};
        }
        check_target(known_, *selector, position_of(node));
        return *selector;
    }

    const VerbForm& form_;
    const Scenario& known_;
};

template <class T, std::size_t Size>
T read_word(Section& section, std::string_view key, const std::array<Word<T>, Size>& words) {
    const std::string written = section.required_text(key);
    const T* const value = find_word(words, written);
    if (value == nullptr) {
        section.refuse(key, "unknown \"" + written + "\"; known: " + list_words(words));
    }
    return *value;
}

// Reads the key `after`, whose value has the form "t2" or "t2 + 5s".
void read_after(Section& section, Step& step) {
    const auto written = section.text("after");
    if (!written) return;
    const auto plus = written->find('+');
    std::string id = written->substr(0, plus);
    id.erase(id.find_last_not_of(' ') + 1);
    step.after = id;
    if (plus == std::string::npos) return;
    const auto delay = parse_duration(written->substr(plus + 1));
    if (!delay) section.refuse("after", delay.error().message);
    step.after_delay = *delay;
}

void read_moment(Section& section, Step& step) {
    step.round = static_cast<std::uint32_t>(section.number("round", 1, 100).value_or(1));
    step.at = section.parsed("at", parse_duration);
    step.every = section.parsed("every", parse_duration);
    if (const auto text = section.text("when")) {
        step.when = read_predicate(section.child("when"), *text);
        step.when_position = position_of(section.child("when"));
    }
    read_after(section, step);
    const int moments = (step.at ? 1 : 0) + (step.when ? 1 : 0) + (step.after ? 1 : 0);
    if (moments > 1 || (moments == 0 && !step.every)) {
        throw ReadingError{step.position,
                           section.path() + " needs exactly one of at, when, after (or every)"};
    }
    if (step.every && *step.every < std::chrono::milliseconds{1}) {
        section.refuse("every", "at least 1ms");
    }
}

void read_shape(Section& section, const TargetReader& targets, Step& step) {
    if (!section.has("shape")) return;
    const YAML::Node node = section.child("shape");
    if (node.IsScalar()) {
        if (node.Scalar() == "ring") step.shape = PartitionShape::ring;
        if (node.Scalar() == "bridge") step.shape = PartitionShape::bridge;
        if (node.Scalar() == "groups") step.shape = PartitionShape::groups;
        if (step.shape != PartitionShape::split && section.has("from"))
            section.refuse("from", "this shape takes a target");
        if (step.shape == PartitionShape::split && node.Scalar() != "isolate" &&
            node.Scalar() != "split") {
            section.refuse(
                "shape",
                "write ring, bridge, groups, isolate, split or {kind: asymmetric, from: …, to: …}");
        }
        return;
    }
    Section shape{node, section.path() + ".shape"};
    const std::string kind = shape.required_text("kind");
    (void)shape.choice("kind", {"isolate", "split", "asymmetric"});
    step.from = targets.read(shape, "from");
    step.to = targets.read(shape, "to");
    if (shape.has("target")) step.targets = targets.read(shape, "target");
    if (kind == "asymmetric" && (step.from.empty() || step.to.empty())) {
        shape.refuse("kind", "asymmetric needs from and to");
    }
    shape.finish();
}

// Reads the version that an upgrade or downgrade step switches to: `release: 0.2.0`, `level: 2`,
// `raft_protocol: 3`, `to: 3` or `to: raft_protocol=3`.
void read_version(Section& section, Step& step) {
    step.acl = section.boolean("acl");
    step.release = read_release(section);
    if (step.release && section.has("level"))
        section.refuse("level", "a release implies its level; set either release or level");
    if (const auto level = section.number("level", state::oldest_level, state::rehearsal_level)) {
        step.level = static_cast<std::uint32_t>(*level);
    }
    const bool spelled_out = section.has("raft_protocol");
    const std::string key = spelled_out ? "raft_protocol" : "to";
    std::optional<std::string> written = section.text(key);
    if (!written) return;
    if (!spelled_out && written->starts_with("raft_protocol=")) written->erase(0, 14);
    const auto protocol = parse_count(*written);
    if (!protocol || (*protocol != 2 && *protocol != 3))
        section.refuse(key, *written + " is not supported; 2 and 3 are");
    step.raft_protocol = static_cast<std::uint32_t>(*protocol);
}

void read_times(Section& section, const VerbForm& form, Step& step) {
    step.lasting = section.parsed("for", parse_duration);
    step.restart = section.parsed("restart", parse_duration);
    step.gap = section.parsed("gap", parse_duration);
    if (!step.lasting || !form.takes("restart")) return;
    if (step.restart)
        section.refuse("for", "restart already sets the downtime; write one of the two keys");
    step.restart = step.lasting;
}

// Reads the keys that only some verbs take.
void read_details(Section& section, const VerbForm& form, Step& step) {
    if (form.takes("level")) read_version(section, step);
    if (section.has("persist")) {
        const auto& targets = step.targets;
        if (!targets.empty() &&
            std::all_of(targets.begin(), targets.end(), std::mem_fn(&Selector::means_nodes)))
            section.refuse("persist", "only servers have a disk that loses what was not synced");
        step.persist = read_word(section, "persist", persist_words);
    }
    step.content = section.text("content").value_or("garbage");
    if (form.takes("token")) step.content = section.text("token").value_or("");
    step.deadline = section.parsed("deadline", parse_duration);
    step.ignore_system = section.boolean("ignore_system").value_or(false);
    step.job = section.text("job").value_or("");
    step.name = section.text("name").value_or("");
    step.cpu_mhz = static_cast<std::int64_t>(section.number("cpu", 0, 1'000'000'000).value_or(0));
    step.memory_mb =
        static_cast<std::int64_t>(section.number("memory", 0, 1'000'000'000).value_or(0));
    step.goal = section.choice("goal", {"blocked", "preferences", "empty"}).value_or("");
    step.pool = section.text("pool").value_or("");
    if (const auto count = section.number("count", 0, 50'000))
        step.count = static_cast<std::uint32_t>(*count);
    step.group = section.text("group").value_or("");
    step.version = section.number("version", 0, 1'000'000).value_or(0);
    step.broken = section.boolean("broken").value_or(false);
    if (section.has("mode")) step.mode = read_word(section, "mode", change_mode_words);
    if (section.has("outage")) step.outage = read_word(section, "outage", outage_words);
    if (step.verb == Verb::fail_consul && step.outage == Outage::sealed)
        section.refuse("outage", "only Vault can be sealed");
    if (step.outage == Outage::data_loss && section.has("for"))
        section.refuse("for", "a data loss has no duration");
    step.purge = section.boolean("purge").value_or(false);
    step.in_place = section.boolean("in_place").value_or(false);
    const std::vector<std::string> attributes{"cpu",  "memory",   "disk", "port",   "user",
                                              "meta", "artifact", "logs", "action", "constraint"};
    step.change = section.choice("change", attributes).value_or("");
    std::vector<std::string> wait_kinds;
    for (const views::WaitRule& rule : views::wait_rules()) wait_kinds.emplace_back(rule.name);
    step.wait_kind = section.choice("kind", wait_kinds).value_or("");
    step.force = section.boolean("force").value_or(false);
    step.full = section.boolean("full").value_or(false);
    step.chance = section.parsed("p", parse_chance).value_or(Chance{});
    step.distribution = section.parsed("delay", parse_distribution);
}

void read_messages(Section& section, Step& step) {
    const std::vector<std::string> names{message_kind_names.begin(), message_kind_names.end()};
    section.each("messages", [&](const YAML::Node& item) {
        const std::string name = scalar_text(item, "a kind of message");
        const auto kind = static_cast<std::size_t>(std::ranges::find(names, name) - names.begin());
        if (kind == names.size())
            section.refuse("messages", "unknown " + drover::quoted(name) + suggest(name, names));
        if (step.verb == Verb::replay && !may_repeat(static_cast<MessageKind>(kind)))
            section.refuse("messages", "the transport never repeats a " + name + "; use hold");
        step.messages.set(kind);
    });
    if (step.messages.none() && section.has("messages"))
        section.refuse("messages", "the list is empty");
    if (step.messages.none()) step.messages.set();
}

Result<Duration> parse_offset(std::string_view text) {
    const bool is_negative = text.starts_with('-');
    if (is_negative || text.starts_with('+')) text.remove_prefix(1);
    return parse_duration(text).map([&](Duration size) { return is_negative ? -size : size; });
}

void read_fault_details(Section& section, Step& step) {
    step.offset = section.parsed("by", parse_offset).value_or(Duration{});
    if (std::chrono::abs(step.offset) > clock_offset_max) section.refuse("by", "at most 8760h");
    step.period = section.parsed("period", parse_duration).value_or(std::chrono::seconds{1});
    if (step.period < std::chrono::milliseconds{1}) section.refuse("period", "at least 1ms");
    if (const auto text = section.text("ppm")) {
        const bool is_slow = text->starts_with('-');
        const auto size = parse_count(text->substr(is_slow ? 1 : 0));
        if (!size || *size > drift_ppm_max)
            section.refuse("ppm", "write a number from -500000 to 500000");
        step.drift_ppm = static_cast<std::int64_t>(*size) * (is_slow ? -1 : 1);
    }
    step.point = section.number("point", 1, 1'000'000'000).value_or(0);
    step.kept_writes = section.number("keep", 0, 1'000'000).value_or(0);
    step.exit_code = static_cast<int>(section.number("code", 0, 255).value_or(1));
    step.bytes_per_second = section.number("bytes", 1, 1'000'000'000).value_or(0);
    step.queue_bytes = section.number("queue", 1, 1'000'000'000).value_or(262'144);
    step.task = section.text("task").value_or("");
    step.all_tasks = section.boolean("all_tasks").value_or(false);
    step.is_exclusive = section.boolean("exclusive").value_or(true);
    step.is_unsafe = section.boolean("unsafe").value_or(false);
    if (step.messages.any() && !section.has("p")) step.chance = Chance{1'000'000};
}

void check_completeness(const Section& section, const VerbForm& form, const Step& step) {
    const auto need = [&](bool there, const char* what) {
        if (there) return;
        throw ReadingError{step.position,
                           section.path() + ": " + std::string{form.name} + " needs " + what};
    };
    need(form.actors == Actors::nobody || !step.targets.empty() || step.one_way(), "a target");
    need(!form.takes("name") || !step.name.empty(), "the key \"name\"");
    need(!form.takes("job") || !step.job.empty() || step.verb == Verb::end_wait,
         "the key \"job\", the id of a job under load");
    need(!form.takes("level") || step.level || step.release || step.raft_protocol || step.acl,
         "a version: release: 0.2.0, level: 3, or raft_protocol: 2 or 3");
    const bool has_nodes =
        std::any_of(step.targets.begin(), step.targets.end(), std::mem_fn(&Selector::means_nodes));
    need(!form.takes("level") || !has_nodes || step.release,
         "the key \"release\" for a node: levels and Raft protocols apply only to servers");
    need(!step.acl || !has_nodes, "servers for the key \"acl\": only servers enforce ACLs");
    need(step.verb != Verb::scale_job || step.count, "the key \"count\"");
    need(!form.takes("by") || step.offset != Duration{}, "the key \"by\", such as 24h or -5s");
    need(!form.takes("ppm") || step.drift_ppm != 0, "the key \"ppm\", such as 500 or -500");
    need(!form.takes("point") || step.point != 0, "the key \"point\"");
    need(!form.takes("bytes") || step.bytes_per_second != 0, "the key \"bytes\", per second");
    need(step.verb == Verb::loss || !form.takes("p") || step.chance.ppm != 0,
         "the key \"p\", such as 5%");
    need((step.verb != Verb::delay && step.verb != Verb::slow && step.verb != Verb::replay) ||
             step.distribution,
         "the key \"delay\", such as 50ms");
    need(step.verb != Verb::loss || step.chance.ppm != 0 || step.distribution,
         "the key \"p\", such as 5%");
}

std::set<std::string, std::less<>> keys_of(const VerbForm& form) {
    std::set<std::string, std::less<>> keys{step_keys.begin(), step_keys.end()};
    if (form.actors != Actors::nobody) keys.insert("target");
    for (const auto key : form.keys) {
        if (!key.empty()) keys.emplace(key);
    }
    return keys;
}

std::string keys_text(const YAML::Node& step) {
    std::string text;
    for (const auto& pair : step) {
        const std::string& key = pair.first.Scalar();
        if (std::ranges::count(step_keys, key) > 0) continue;
        text += ", " + key + ": " +
                (pair.second.IsScalar() ? pair.second.Scalar() : YAML::Dump(pair.second));
    }
    return text;
}

Step read_step(const YAML::Node& node, std::size_t number, const Scenario& known) {
    Section section{node, "timeline[" + std::to_string(number) + "]"};
    Step step;
    step.position = position_of(node);
    step.id = section.text("id").value_or("step" + std::to_string(number));
    const std::string verb = section.required_text("do");
    const VerbForm* const form = find_form(verb_forms, verb);
    if (form == nullptr) section.refuse("do", "unknown \"" + verb + "\"; known: " + verb_list());
    section.allow_only(keys_of(*form), verb);
    step.verb = form->verb;
    step.is_optional = section.boolean("optional").value_or(false);
    read_moment(section, step);
    const TargetReader targets{*form, known};
    step.targets = targets.read(section, "target");
    read_times(section, *form, step);
    read_shape(section, targets, step);
    if (step.verb == Verb::partition && section.has("from")) {
        step.from = targets.read(section, "from");
        step.to = targets.read(section, "to");
        if (step.to.empty()) section.refuse("from", "a one-way partition needs to as well");
    }
    if (form->takes("messages")) {
        step.from = targets.read(section, "from");
        step.to = targets.read(section, "to");
        read_messages(section, step);
    }
    read_details(section, *form, step);
    read_fault_details(section, step);
    section.finish();
    step.text = verb + keys_text(node);
    check_completeness(section, *form, step);
    return step;
}

void check_ids(const std::vector<Step>& steps) {
    std::map<std::string_view, int> uses;
    for (const auto& step : steps) ++uses[step.id];
    for (const auto& step : steps) {
        if (uses[step.id] > 1) {
            throw ReadingError{step.position,
                               "timeline: two steps have the id \"" + step.id + "\""};
        }
        if (step.after && std::none_of(steps.begin(), steps.end(), [&](const Step& other) {
                return other.id == *step.after ||
                       (other.gap && other.id + std::string{step_start} == *step.after);
            })) {
            throw ReadingError{step.position,
                               "timeline: no step has the id \"" + *step.after + "\""};
        }
    }
}

}  // namespace

std::optional<std::string> read_release(Section& section) {
    const auto written = section.text("release");
    if (!written) return std::nullopt;
    if (*written == "HEAD" || *written == own_release) return std::string{};
    const auto is_part = [](char one) { return one == '.' || (one >= '0' && one <= '9'); };
    const bool is_number = std::ranges::all_of(*written, is_part) &&
                           std::ranges::count(*written, '.') == 2 && written->size() >= 5;
    if (!is_number)
        section.refuse("release", "write a release such as 0.2.0, or HEAD for this build");
    return written;
}

Step read_own_step(const std::string& verb_and_keys, const Scenario& known) {
    return read_step(YAML::Load("{at: 0, do: " + verb_and_keys + "}"), 1, known);
}

Predicate read_predicate(const YAML::Node& node, std::string_view text) {
    auto predicate = Predicate::parse(text);
    if (!predicate) throw ReadingError{position_of(node), predicate.error().message};
    return *predicate;
}

std::vector<Step> read_timeline(const YAML::Node& list, const Scenario& known) {
    if (!list.IsSequence())
        throw ReadingError{position_of(list), "timeline must be a list of steps"};
    if (list.size() > steps_max) {
        throw ReadingError{position_of(list), "timeline: no more than 10000 steps"};
    }
    std::vector<Step> steps;
    for (const auto& node : list) steps.push_back(read_step(node, steps.size() + 1, known));
    check_ids(steps);
    return steps;
}

}  // namespace drover::sim
