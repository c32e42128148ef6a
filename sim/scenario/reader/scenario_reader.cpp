#include "sim/scenario/reader/scenario_reader.hpp"

#include <algorithm>

#include "engine/base/text.hpp"
#include "engine/cron/expression.hpp"
#include "engine/state/features.hpp"
#include "sim/scenario/names.hpp"
#include "sim/scenario/reader/assertion_reader.hpp"
#include "sim/scenario/reader/imported_cluster.hpp"
#include "sim/scenario/reader/job_updates.hpp"
#include "sim/scenario/reader/references.hpp"
#include "sim/scenario/reader/regions_reader.hpp"
#include "sim/scenario/reader/section.hpp"
#include "sim/scenario/reader/step_keys.hpp"
#include "sim/scenario/reader/timeline_reader.hpp"
#include "sim/scenario/reader/vault_reader.hpp"
#include "sim/scenario/reader/world_reader.hpp"
#include "sim/scenario/reader/yaml_document.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"
#include "sim/scenario/verb.hpp"
#include "sim/scenario/vocabulary.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t text_size_max = 1 << 20;
constexpr std::uint64_t nodes_max = 10'000;
constexpr std::size_t loads_max = 2000;

void read_budget(Section& section, Budget& budget) {
    budget.sim = section.parsed("sim", parse_duration).value_or(budget.sim);
    budget.events = section.number("events", 1, 1'000'000'000'000ULL).value_or(budget.events);
    budget.wall = section.parsed("wall", parse_duration).value_or(budget.wall);
}

NodeClass read_node_class(const YAML::Node& node, std::size_t number) {
    Section section{node, "cluster.nodes[" + std::to_string(number) + "]"};
    NodeClass nodes;
    nodes.pool = section.text("pool").value_or(nodes.pool);
    nodes.datacenter = section.text("datacenter").value_or(nodes.datacenter);
    nodes.kind = section.text("class").value_or("");
    nodes.count = static_cast<std::uint32_t>(section.number("count", 0, nodes_max).value_or(1));
    nodes.racks = static_cast<std::uint32_t>(section.number("racks", 0, 1000).value_or(0));
    // Cores of 1'000 MHz each: `cpu: 8` is 8'000 MHz.
    if (const auto cores = section.number("cpu", 1, 1024)) {
        nodes.cpu_mhz = static_cast<std::int64_t>(*cores) * 1000;
    }
    nodes.memory_mib = section.parsed("mem", parse_mebibytes).value_or(nodes.memory_mib);
    nodes.device = section.text("device").value_or(nodes.device);
    if (std::count(nodes.device.begin(), nodes.device.end(), '/') != 2) {
        section.refuse("device", "must be vendor/type/name");
    }
    nodes.devices = static_cast<std::uint32_t>(section.number("devices", 0, 64).value_or(0));
    nodes.sick_devices =
        static_cast<std::uint32_t>(section.number("sick_devices", 0, 64).value_or(0));
    nodes.device_memory_mib = section.parsed("device_mem", parse_mebibytes).value_or(0);
    if (nodes.device_memory_mib > 0 && nodes.devices + nodes.sick_devices == 0)
        section.refuse("device_mem", "has no effect without devices");
    nodes.memory_nodes =
        static_cast<std::uint32_t>(section.number("memory_nodes", 0, 8).value_or(0));
    nodes.system_cores =
        static_cast<std::uint32_t>(section.number("system_cores", 0, 64).value_or(0));
    nodes.bridge = section.boolean("bridge").value_or(false);
    nodes.attributes = section.pairs("attributes");
    nodes.meta = section.pairs("meta");
    if (const auto rack = section.text("rack")) {
        if (nodes.racks > 0 || !is_utf8(*rack) || !nodes.meta.emplace("rack", *rack).second)
            section.refuse("rack", "write one name in UTF-8, and neither racks nor meta.rack");
    }
    nodes.release = read_release(section).value_or("");
    section.finish();
    return nodes;
}

void read_knobs(Section& section, Knobs& knobs) {
    knobs.tick = timer(section, "tick", std::chrono::minutes{10});
    if (knobs.tick && *knobs.tick < std::chrono::microseconds{100})
        section.refuse("tick", "at least 0.1ms");
    knobs.heartbeat_ttl = timer(section, "heartbeat_ttl", std::chrono::hours{24});
    knobs.request_timeout = timer(section, "request_timeout", std::chrono::hours{24});
    knobs.snapshot_entries = section.number("snapshot_entries", 1, 10'000'000);
    knobs.snapshot_bytes = section.number("snapshot_bytes", 1, std::uint64_t{1} << 40);
    knobs.snapshot_part_bytes = section.number("snapshot_part_bytes", 1, 1 << 26);
    knobs.trailing_entries = section.number("trailing_entries", 0, 10'000'000);
    knobs.max_message_bytes = section.number("max_message_bytes", 0, 1ULL << 30);
    if (const auto limit = section.number("max_inflight_messages", 1, 100'000)) {
        knobs.max_inflight_messages = static_cast<std::uint32_t>(*limit);
    }
    knobs.plain_elections = section.boolean("plain_elections");
    knobs.acl = section.boolean("acl");
    knobs.eager_appends = section.boolean("eager_appends");
    knobs.early_apply = section.boolean("early_apply");
    if (const auto workers = section.number("schedulers", 0, 64)) {
        knobs.schedulers = static_cast<std::uint32_t>(*workers);
    }
    knobs.nodes_per_lane = section.number("nodes_per_lane", 1, nodes_max);
    knobs.gc_max_allocs = section.number("gc_max_allocs", 0, 1'000'000);
    knobs.snapshot_interval = timer(section, "snapshot_interval", std::chrono::hours{24});
    knobs.key_rotation = timer(section, "key_rotation", std::chrono::hours{24});
    if (knobs.key_rotation && *knobs.key_rotation < std::chrono::seconds{1})
        section.refuse("key_rotation", "at least 1s");
    // The election timeout is a whole number of ticks; a tick is a tenth of it unless given.
    if (const auto timeout = timer(section, "election_timeout", std::chrono::hours{1})) {
        if (*timeout < std::chrono::milliseconds{1})
            section.refuse("election_timeout", "at least 1ms");
        knobs.election_ticks = 10;
        if (!knobs.tick) knobs.tick = *timeout / 10;
        knobs.election_ticks =
            static_cast<std::uint32_t>(std::max<std::int64_t>(2, *timeout / *knobs.tick));
    }
}

void read_datacenters(Section& section, Cluster& cluster) {
    if (!section.has("datacenters")) return;
    cluster.datacenters.clear();
    section.each("datacenters", [&](const YAML::Node& item) {
        cluster.datacenters.push_back(scalar_text(item, "a datacenter"));
        if (cluster.datacenters.back().empty() || !is_utf8(cluster.datacenters.back()))
            throw ReadingError{position_of(item), "a datacenter needs a name in UTF-8"};
    });
    if (cluster.datacenters.empty() || cluster.datacenters.size() > cluster.servers)
        section.refuse("datacenters", "list at least one, and at most one for each server");
}

void read_cluster(Section& section, Cluster& cluster) {
    if (section.has("servers") && section.child("servers").IsScalar()) {
        cluster.servers = static_cast<std::uint32_t>(section.number("servers", 1, 9).value_or(3));
    } else {
        inside(section, "servers", [&](Section& servers) {
            cluster.servers = static_cast<std::uint32_t>(servers.number("count", 1, 9).value_or(3));
            cluster.raft_protocol =
                static_cast<std::uint32_t>(servers.number("raft_protocol", 2, 3).value_or(3));
            cluster.level = static_cast<std::uint32_t>(
                servers.number("level", state::oldest_level, state::rehearsal_level).value_or(0));
            cluster.release = read_release(servers).value_or("");
            if (!cluster.release.empty() && cluster.level != 0)
                servers.refuse("level", "a release implies its level; set either release or level");
            read_datacenters(servers, cluster);
            cluster.joins_names = servers.choice("retry_join", {"addresses", "names"}) == "names";
            cluster.bootstrap_expect = static_cast<std::uint32_t>(
                servers.number("bootstrap_expect", 0, 9).value_or(0));
            if (cluster.bootstrap_expect > cluster.servers)
                servers.refuse("bootstrap_expect", "must not exceed count");
            if (cluster.bootstrap_expect != 0 && cluster.bootstrap_expect <= cluster.servers / 2) {
                servers.refuse("bootstrap_expect",
                               "must be more than half of count, or two clusters may form");
            }
        });
    }
    std::uint64_t total = 0;
    section.each("nodes", [&](const YAML::Node& node) {
        if (section.child("nodes").IsScalar() && parse_count(node.Scalar())) {
            cluster.nodes.emplace_back().count =
                static_cast<std::uint32_t>(*section.number("nodes", 0, nodes_max));
            return;
        }
        cluster.nodes.push_back(read_node_class(node, cluster.nodes.size() + 1));
        total += cluster.nodes.back().count;
        if (total > nodes_max)
            throw ReadingError{position_of(node), "cluster.nodes: no more than 10000 in all"};
    });
    inside(section, "knobs", [&](Section& knobs) { read_knobs(knobs, cluster.knobs); });
}

void read_drawing(Section& section, Swarm& swarm) {
    swarm.draw = section.choice("draw", {"everything", "waits"}).value_or("");
    section.each("releases", [&](const YAML::Node& item) {
        if (swarm.draw != "everything") section.refuse("releases", "only with draw: everything");
        swarm.releases.push_back(scalar_text(item, "a release"));
        const auto earlier = state::feature_levels().first(state::newest_level - 1);
        if (std::ranges::count(earlier, swarm.releases.back(), &state::FeatureLevel::release) == 0)
            throw ReadingError{position_of(item), "name an earlier release, such as 0.3.0"};
    });
    for (const char* const key : {"families", "share", "faults", "stability"}) {
        if (!swarm.draw.empty() && section.has(key))
            section.refuse(key, "draw: " + swarm.draw + " chooses the faults; remove this key");
    }
}

void read_swarm(Section& section, Swarm& swarm) {
    swarm.enabled = true;
    read_drawing(section, swarm);
    if (!swarm.draw.empty()) return;
    section.each("families", [&](const YAML::Node& item) {
        const std::string word = scalar_text(item, "a family");
        const Family* const family = find_word(family_words, word);
        if (family == nullptr) {
            throw ReadingError{position_of(item), "swarm.families: unknown family \"" + word +
                                                      "\"" + suggest(word, names_of(family_words))};
        }
        swarm.families.push_back(*family);
    });
    swarm.share = section.parsed("share", parse_chance).value_or(swarm.share);
    swarm.unlimited = section.choice("faults", {"atlas", "unlimited"}) == "unlimited";
    if (swarm.families.empty() && !swarm.unlimited)
        section.refuse("families", "at least one family is needed");
    inside(section, "stability", [&](Section& stability) {
        swarm.stability_min = stability.parsed("min", parse_duration).value_or(swarm.stability_min);
        swarm.stability_max = stability.parsed("max", parse_duration).value_or(swarm.stability_max);
        if (swarm.stability_min > swarm.stability_max) stability.refuse("min", "above max");
        if (swarm.stability_min < std::chrono::milliseconds{1})
            stability.refuse("min", "at least 1ms");
    });
}

DisconnectLoad read_disconnect(Section& section) {
    DisconnectLoad disconnect;
    disconnect.lost_after = section.parsed("lost_after", parse_duration);
    disconnect.stop_on_client_after = section.parsed("stop_on_client_after", parse_duration);
    disconnect.replace = section.boolean("replace").value_or(true);
    disconnect.reconcile = section
                               .choice("reconcile", {"best_score", "keep_original",
                                                     "keep_replacement", "longest_running"})
                               .value_or("");
    return disconnect;
}

ServiceLoad read_service(Section& section) {
    ServiceLoad service;
    service.of_group = section.choice("of", {"task", "group"}) == "group";
    service.check = section.parsed("check", parse_duration);
    if (service.check && *service.check < std::chrono::seconds{1})
        section.refuse("check", "at least 1s");
    for (const char* const key : {"ready_after", "hangs_after", "restart_limit"}) {
        if (!service.check && section.has(key)) section.refuse(key, "only with check");
    }
    service.ready_after = section.parsed("ready_after", parse_duration).value_or(Duration{});
    service.hangs_after = section.parsed("hangs_after", parse_duration);
    service.restart_limit =
        static_cast<std::uint32_t>(section.number("restart_limit", 0, 1000).value_or(0));
    service.shutdown_delay = section.parsed("shutdown_delay", parse_duration).value_or(Duration{});
    service.is_in_consul = section.choice("provider", {"nomad", "consul"}) == "consul";
    return service;
}

void read_setup(Section& section, JobLoad& job) {
    job.template_mode =
        section.choice("template", {"noop", "signal", "script", "restart"}).value_or("");
    inside(section, "vault", [&](Section& vault) { job.vault = read_vault(vault); });
    job.has_artifact = section.boolean("artifact").value_or(false);
    job.identity_ttl = timer(section, "identity_ttl", std::chrono::hours{24});
    if (job.identity_ttl && *job.identity_ttl < std::chrono::seconds{1})
        section.refuse("identity_ttl", "at least 1s");
    if (!job.identity_ttl && section.has("identity_change"))
        section.refuse("identity_change", "only with identity_ttl");
    job.identity_change = section.choice("identity_change", {"noop", "signal", "restart"})
                              .value_or(job.identity_change);
    job.rolls = section.boolean("rolling").value_or(false);
}

JobLoad read_job(Section& section) {
    JobLoad job;
    job.id = section.required_text("id");
    job.type =
        section.choice("type", {"service", "batch", "system", "sysbatch"}).value_or(job.type);
    job.count = static_cast<std::uint32_t>(section.number("count", 0, 50'000).value_or(1));
    job.groups = static_cast<std::uint32_t>(section.number("groups", 1, 8).value_or(1));
    job.priority = static_cast<std::int32_t>(section.number("priority", 1, 100).value_or(50));
    job.cpu_mhz = static_cast<std::int64_t>(section.number("cpu", 1, 1'000'000).value_or(100));
    job.memory_mib = section.parsed("mem", parse_mebibytes).value_or(job.memory_mib);
    job.disk_mib = section.parsed("disk", parse_mebibytes);
    job.migrates = section.boolean("migrate").value_or(false);
    job.namespace_ = section.text("namespace").value_or(job.namespace_);
    job.pool = section.text("pool").value_or(job.pool);
    job.node_kind = section.text("class").value_or("");
    job.distinct_hosts = section.boolean("distinct_hosts").value_or(false);
    job.device = section.text("device").value_or(job.device);
    job.devices = static_cast<std::uint32_t>(section.number("devices", 0, 64).value_or(0));
    job.cores = static_cast<std::uint32_t>(section.number("cores", 0, 64).value_or(0));
    job.numa = section.choice("numa", {"none", "prefer", "require"}).value_or(job.numa);
    job.network = section.choice("network", {"host", "bridge"}).value_or(job.network);
    job.run_for = section.parsed("run_for", parse_duration);
    job.exit_code = static_cast<int>(section.number("exit_code", 0, 255).value_or(0));
    if (const auto attempts = section.number("restart_attempts", 0, 1000)) {
        job.restart_attempts = static_cast<std::uint32_t>(*attempts);
    }
    job.reschedules = section.boolean("reschedules").value_or(true);
    inside(section, "disconnect",
           [&](Section& disconnect) { job.disconnect = read_disconnect(disconnect); });
    inside(section, "service", [&](Section& service) { job.service = read_service(service); });
    read_setup(section, job);
    job.cron = section.text("cron").value_or("");
    job.prohibit_overlap = section.boolean("prohibit_overlap").value_or(false);
    job.parameterized = section.boolean("parameterized").value_or(false);
    if (job.is_parent() && job.type != "batch" && job.type != "sysbatch") {
        section.refuse(job.parameterized ? "parameterized" : "cron",
                       "only with type batch or sysbatch");
    }
    if (!job.cron.empty()) {
        if (auto read = cron::Expression::parse(job.cron); !read)
            section.refuse("cron", read.error().message);
    }
    inside(section, "update", [&](Section& update) {
        job.max_parallel =
            static_cast<std::uint32_t>(update.number("max_parallel", 0, 50'000).value_or(1));
        job.canary = static_cast<std::uint32_t>(update.number("canary", 0, 50'000).value_or(0));
        job.auto_promote = update.boolean("auto_promote").value_or(false);
        job.auto_revert = update.boolean("auto_revert").value_or(false);
        job.judged_by_hand = update.boolean("by_hand").value_or(false);
        job.min_healthy_time =
            update.parsed("min_healthy_time", parse_duration).value_or(job.min_healthy_time);
        job.healthy_deadline =
            update.parsed("healthy_deadline", parse_duration).value_or(job.healthy_deadline);
        job.progress_deadline =
            update.parsed("progress_deadline", parse_duration).value_or(job.progress_deadline);
    });
    return job;
}

// `copies: 3` of the id "a" are "a-1" to "a-3", with `apart: 1s` one second after the other.
void read_jobs(Section& section, Scenario& scenario) {
    std::vector<JobLoad>& jobs = scenario.jobs;
    const auto copies = section.number("copies", 1, loads_max);
    const auto apart = timer(section, "apart", std::chrono::hours{1});
    if (apart && !copies) section.refuse("apart", "only with copies");
    const bool has_file = section.has("file") || section.has("hcl");
    if (!has_file && !section.has("id"))
        throw ReadingError{section.position(), "load.job needs the key \"id\", or \"file\""};
    JobFile file =
        has_file ? read_loaded_job_file(section, scenario) : JobFile{read_job(section), {}};
    JobLoad& job = file.load;
    scenario.has_job_files |= has_file;
    add_warnings(file, scenario);
    job.position = section.position();
    job.at = section.parsed("at", parse_duration).value_or(Duration{});
    job.every = section.parsed("every", parse_duration);
    if (job.every && *job.every < std::chrono::milliseconds{1})
        section.refuse("every", "at least 1ms");
    if (!copies && has_file && add_as_update(section, file, scenario)) return;
    if (!copies) return jobs.push_back(job);
    for (std::uint64_t number = 1; number <= *copies; ++number) {
        jobs.push_back(job);
        jobs.back().id += "-" + std::to_string(number);
        job.at += apart.value_or(Duration{});
    }
}

ClientLoad read_client(Section& section) {
    ClientLoad client;
    client.position = section.position();
    client.kind = section.required_text("kind");
    (void)section.choice("kind", {"cas-register", "watcher", "subscriber", "token-holder",
                                  "lock-holder", "variable-writer", "operator", "administrator",
                                  "volume-operator", "csi-operator", "csi-administrator", "tenant",
                                  "wait-operator"});
    if (client.kind != "cas-register" && client.kind != "variable-writer" && section.has("keys"))
        section.refuse("keys", "only with kind cas-register or variable-writer");
    if (client.kind != "wait-operator" && section.has("older_than"))
        section.refuse("older_than", "only with kind wait-operator");
    client.older_than =
        timer(section, "older_than", std::chrono::hours{24}).value_or(client.older_than);
    if (client.kind == "wait-operator") client.interval = std::chrono::seconds{2};
    client.count = static_cast<std::uint32_t>(section.number("count", 1, 1000).value_or(1));
    client.keys = static_cast<std::uint32_t>(section.number("keys", 1, 1000).value_or(1));
    if (const auto interval = section.parsed("rate", parse_rate)) {
        client.interval = *interval * client.count;  // the rate is that of all of them together
    }
    return client;
}

void read_load(const YAML::Node& item, Scenario& scenario) {
    Section section{item, "load"};
    inside(section, "job", [&](Section& job) { read_jobs(job, scenario); });
    inside(section, "client",
           [&](Section& client) { scenario.clients.push_back(read_client(client)); });
    const auto jobs = std::ranges::count(scenario.jobs, false, &JobLoad::is_imported);
    if (std::cmp_greater(jobs, loads_max) || scenario.clients.size() > loads_max) {
        throw ReadingError{section.position(), "load: no more than 2000 jobs and 2000 clients"};
    }
    section.finish();
}

void read_phase(const YAML::Node& item, Phases& phases) {
    Section section{item, "phases"};
    if (!section.has("name"))
        section.refuse("name", "it is missing; write phases: [{name: chaos, for: 5m}]");
    const std::string name = section.required_text("name");
    if (name == "chaos") {
        auto& rounds = phases.later_rounds;
        Duration& chaos = rounds.empty() ? phases.chaos : rounds.back().chaos;
        chaos = section.parsed("for", parse_duration).value_or(chaos);
    } else if (name == "rest") {
        Duration& converge = phases.later_rounds.emplace_back().converge;
        converge = section.parsed("converge", parse_duration).value_or(converge);
    } else if (name == "liveness") {
        phases.converge = section.parsed("converge", parse_duration).value_or(phases.converge);
        phases.core_is_quorum = section.choice("core", {"all", "random-quorum"}) == "random-quorum";
        phases.cuts_off_others = section.choice("others", {"frozen", "cut-off"}) == "cut-off";
        if (phases.cuts_off_others && !phases.core_is_quorum)
            section.refuse("others", "\"cut-off\" leaves no server out; set core to random-quorum");
    } else {
        section.refuse("name", "unknown phase \"" + name + "\"" +
                                   suggest(name, {"chaos", "liveness", "rest"}));
    }
    section.finish();
}

// The check `idle` watches the cluster for a while after the last phase.
Duration time_needed(const Phases& phases) {
    Duration time = phases.chaos + phases.converge + std::chrono::minutes{5};
    for (const Phases::Round& round : phases.later_rounds)
        time = saturating_add(time, round.converge + round.chaos);
    return time;
}

// `key: word` switches a checker on, `key: none` off.
void read_switch(Section& section, std::string_view key, std::string_view word, bool& checker) {
    if (const auto written = section.choice(key, {std::string{word}, "none"}))
        checker = *written == word;
}

void read_schedule_checks(Section& section, Checks& checks) {
    if (!section.has("schedule")) return;
    checks.double_placement = checks.capacity = checks.constraints = checks.orphans = false;
    section.each("schedule", [&](const YAML::Node& item) {
        const std::string word = scalar_text(item, "a check");
        if (word == "no-double-place")
            checks.double_placement = true;
        else if (word == "capacity")
            checks.capacity = true;
        else if (word == "constraints")
            checks.constraints = true;
        else if (word == "no-orphans")
            checks.orphans = true;
        else
            throw ReadingError{position_of(item),
                               "check.schedule: unknown \"" + word +
                                   "\"; known: no-double-place, capacity, constraints, no-orphans"};
    });
}

void read_checks(Section& section, Checks& checks) {
    read_switch(section, "raft", "all", checks.raft);
    read_switch(section, "imported_tasks", "keep-running", checks.imported_tasks);
    read_switch(section, "durable", "acknowledged", checks.durable);
    if (section.has("digest") && section.child("digest").IsMap()) {
        inside(section, "digest",
               [&](Section& digest) { read_switch(digest, "every", "entry", checks.digest); });
    } else {
        read_switch(section, "digest", "all", checks.digest);
    }
    inside(section, "history", [&](Section& history) {
        history.each("linearizable", [&](const YAML::Node& item) {
            const std::string word = scalar_text(item, "a client kind");
            if (word != "cas-register") {
                throw ReadingError{position_of(item), "check.history: unknown client kind \"" +
                                                          word + "\"; known: cas-register"};
            }
        });
    });
    read_schedule_checks(section, checks);
    checks.always = read_assertions(section, "always");
    checks.sometimes = read_assertions(section, "sometimes");
    checks.eventually = read_assertions(section, "eventually");
}

// "pass", or "fail(class=safety; check=capacity)".
void read_expectation(Section& section, Expectation& expect) {
    const auto written = section.text("expect");
    if (!written || *written == "pass") return;
    constexpr const char* form = "write pass or fail(class=CLASS; check=NAME)";
    if (!written->starts_with("fail(class=") || !written->ends_with(")"))
        section.refuse("expect", form);
    std::string inside_text = written->substr(11, written->size() - 12);
    if (const auto semicolon = inside_text.find(';'); semicolon != std::string::npos) {
        const auto check = inside_text.find("check=", semicolon);
        if (check == std::string::npos) section.refuse("expect", form);
        expect.check = inside_text.substr(check + 6);
        inside_text.erase(semicolon);
    }
    const Class* const verdict = find_word(class_words, inside_text);
    if (verdict == nullptr) {
        section.refuse("expect", "unknown class \"" + inside_text + "\"" +
                                     suggest(inside_text, names_of(class_words)));
    }
    expect.verdict = *verdict;
    if (expect.check.empty()) return;
    std::vector<std::string> known;
    for (const auto& judge : check_forms) {
        if (judge.verdict == *verdict) known.emplace_back(judge.name);
    }
    if (std::find(known.begin(), known.end(), expect.check) == known.end()) {
        section.refuse("expect", "no check of the class " + inside_text + " is called \"" +
                                     expect.check + "\"" + suggest(expect.check, known));
    }
}

void read_cluster_sections(Section& section, Scenario& scenario, const ImportedStatePtr& state) {
    inside(section, "cluster", [&](Section& cluster) {
        read_cluster(cluster, scenario.cluster);
        read_imported_cluster(cluster, scenario, state);
    });
    inside(section, "world", [&](Section& world) { read_world(world, scenario.world); });
    inside(section, "swarm", [&](Section& swarm) { read_swarm(swarm, scenario.swarm); });
    section.each("load", [&](const YAML::Node& item) { read_load(item, scenario); });
    if (section.has("timeline")) {
        scenario.timeline = read_timeline(section.child("timeline"), scenario);
    }
    prepare_for_updates(scenario);
    inside(section, "check", [&](Section& check) { read_checks(check, scenario.checks); });
    if (!section.has("timeline")) return;
    for (Assertion& one : assertions_of_forced_sites(section.child("timeline"), scenario.timeline))
        scenario.checks.sometimes.push_back(std::move(one));
}

// A file that was written for an earlier release leaves out the level that was its default. An
// upgrade to that level must not turn into a downgrade.
void start_below_upgrades(Scenario& scenario) {
    auto& cluster = scenario.cluster;
    if (cluster.level != 0 || !cluster.release.empty() || cluster.state) return;
    for (const Step& step : scenario.timeline) {
        const std::uint32_t start = cluster.level != 0 ? cluster.level : state::newest_level;
        const std::uint32_t level = step[level_key].value_or(start);
        if (step.verb->impact == Impact::upgrade && level < start) cluster.level = level;
    }
}

Scenario read_document(VerbTable verbs, const YAML::Node& document, const std::string& file,
                       const ImportedStatePtr& state) {
    Section section{document, "scenario"};
    Scenario scenario;
    scenario.file = file;
    scenario.verbs = verbs;
    if (const auto format = section.required_text("format"); format != "sim/1") {
        section.refuse("format", "unknown format \"" + format + "\"; this release reads sim/1");
    }
    scenario.name = section.required_text("name");
    scenario.large = section.boolean("large").value_or(false);
    scenario.seed = section.parsed("seed", parse_count);
    scenario.seeds = section.parsed("seeds", parse_seed_range);
    section.each("phases", [&](const YAML::Node& item) { read_phase(item, scenario.phases); });
    scenario.budget.sim = std::max(scenario.budget.sim, time_needed(scenario.phases));
    inside(section, "budget", [&](Section& budget) { read_budget(budget, scenario.budget); });
    read_cluster_sections(section, scenario, state);
    for (const char* const key : {"cluster", "world", "load", "timeline", "phases", "check"}) {
        if (!scenario.swarm.draw.empty() && section.has(key))
            section.refuse(key, "each seed draws this section; remove it, or remove swarm.draw");
    }
    if (scenario.checks.imported_tasks && !scenario.cluster.state)
        section.refuse("check", "imported_tasks needs cluster.state");
    read_expectation(section, scenario.expect);
    const auto read_region = [](Section& region, Scenario& one) {
        read_cluster_sections(region, one, nullptr);
    };
    read_regions(section, scenario, {read_region, read_job});
    section.finish();
    start_below_upgrades(scenario);
    if (!scenario.regions) check_references(scenario);
    return scenario;
}

Error located(const std::string& file, Position position, const std::string& message) {
    // What is nowhere (a file without a document) is at the beginning.
    const int line = std::max(position.line, 1);
    const int column = std::max(position.column, 1);
    return {Errc::invalid_argument,
            file + ":" + std::to_string(line) + ":" + std::to_string(column) + ": " + message};
}

}  // namespace

Result<Scenario> read_scenario(VerbTable verbs, std::string_view text, const std::string& file,
                               ImportedStatePtr state) {
    if (text.size() > text_size_max) {
        return fail(Errc::invalid_argument,
                    file + ": larger than 1 MiB; split it or shorten it");
    }
    try {
        return read_document(verbs, load_document(std::string{text}), file, state);
    } catch (const ReadingError& error) {
        return tl::unexpected{located(file, error.position, error.message)};
    } catch (const YAML::Exception& error) {
        return tl::unexpected{located(file, {error.mark.line + 1, error.mark.column + 1},
                                      "not valid YAML: " + error.msg)};
    }
}

}  // namespace drover::sim
