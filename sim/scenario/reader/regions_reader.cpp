#include "sim/scenario/reader/regions_reader.hpp"

#include <algorithm>
#include <array>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/base/text.hpp"
#include "engine/jobspec/multiregion.hpp"
#include "engine/schema/pairs.hpp"
#include "sim/scenario/reader/references.hpp"
#include "sim/scenario/regions.hpp"
#include "sim/scenario/scalars.hpp"
#include "sim/scenario/suggestion.hpp"

namespace drover::sim {
namespace {

constexpr std::size_t regions_max = 9;
constexpr Duration region_time_max = std::chrono::hours{24};

struct RegionVerbForm {
    std::string_view word;
    RegionVerb verb;
    std::string_view subject{};  // the key that names what the step is about
    std::array<std::string_view, 3> options{};
};

constexpr std::array<RegionVerbForm, 25> region_verb_forms{{
    {"cut", RegionVerb::cut, "", {"to", "for", "one_way"}},
    {"force-leave", RegionVerb::force_leave, "name"},
    {"start-in-region", RegionVerb::start_in_region, "name", {"error"}},
    {"read", RegionVerb::read},
    {"watch", RegionVerb::watch},
    {"put-policy", RegionVerb::put_policy, "name"},
    {"delete-policy", RegionVerb::delete_policy, "name"},
    {"put-role", RegionVerb::put_role, "name"},
    {"put-auth-method", RegionVerb::put_auth_method, "name"},
    {"delete-auth-method", RegionVerb::delete_auth_method, "name"},
    {"put-binding-rule", RegionVerb::put_binding_rule, "name"},
    {"create-token", RegionVerb::create_token, "name", {"global"}},
    {"delete-token", RegionVerb::delete_token, "name"},
    {"put-namespace", RegionVerb::put_namespace, "name"},
    {"delete-namespace", RegionVerb::delete_namespace, "name"},
    {"put-quota", RegionVerb::put_quota, "name"},
    {"delete-quota", RegionVerb::delete_quota, "name"},
    {"put-pool", RegionVerb::put_pool, "name"},
    {"delete-pool", RegionVerb::delete_pool, "name"},
    {"set-authority", RegionVerb::set_authority, "name", {"force"}},
    {"run-job", RegionVerb::run_job, "job", {"revision", "broken"}},
    {"plan-job", RegionVerb::plan_job, "job", {"revision"}},
    {"stop-job", RegionVerb::stop_job, "job", {"global", "purge"}},
    {"revert-job", RegionVerb::revert_job, "job", {"version"}},
    {"unblock", RegionVerb::unblock, "job"},
}};

std::optional<std::string> read_name(Section& section, std::string_view key) {
    auto name = section.text(key);
    if (name && (name->empty() || !is_utf8(*name))) section.refuse(key, "write a name in UTF-8");
    return name;
}

std::optional<std::size_t> read_cluster_name(Section& section, std::string_view key,
                                             const RegionsScenario& all) {
    std::vector<std::string> names;
    std::ranges::transform(all.regions, std::back_inserter(names), &RegionSpec::name);
    const auto name = section.choice(key, names);
    if (!name) return std::nullopt;
    return static_cast<std::size_t>(std::ranges::find(names, *name) - names.begin());
}

const RegionVerbForm& read_region_verb(Section& section) {
    const std::string word = section.required_text("do");
    const auto* const form = std::ranges::find(region_verb_forms, word, &RegionVerbForm::word);
    if (form == region_verb_forms.end()) {
        std::vector<std::string> known(region_verb_forms.size());
        std::ranges::transform(region_verb_forms, known.begin(), &RegionVerbForm::word);
        section.refuse("do", "unknown verb " + drover::quoted(word) + suggest(word, known));
    }
    std::set<std::string, std::less<>> keys{"at", "do", "in", "server"};
    keys.emplace(form->subject);
    for (const std::string_view option : form->options) keys.emplace(option);
    if (form->verb >= RegionVerb::read) keys.insert({"region", "error", "within", "optional"});
    keys.erase("");
    section.allow_only(std::move(keys), word);
    return *form;
}

RegionStep read_region_step(const YAML::Node& node, const RegionsScenario& all,
                            const Scenario& top) {
    Section section{node, "federation.timeline"};
    const RegionVerbForm& form = read_region_verb(section);
    RegionStep step{timer(section, "at", region_time_max).value_or(Duration{}), form.verb};
    if (step.at > top.phases.chaos) section.refuse("at", "the phase chaos ends before; extend it");
    step.in = read_cluster_name(section, "in", all).value_or(0);
    step.to = read_cluster_name(section, "to", all);
    const RegionSpec& region = all.regions[step.in];
    if (const auto server = section.number("server", 1, region.scenario.cluster.servers))
        step.server = static_cast<std::uint32_t>(*server - 1);
    step.region = read_name(section, "region").value_or("");
    if (!form.subject.empty())
        step.name = read_name(section, form.subject).value_or(section.required_text(form.subject));
    if (form.subject == "job" && std::ranges::count(top.shared_jobs, step.name) == 0) {
        section.refuse("job", "no job under federation.jobs has the id " +
                                  drover::quoted(step.name) + suggest(step.name, top.shared_jobs));
    }
    step.lasting = timer(section, "for", region_time_max).value_or(region_time_max);
    step.number = form.verb == RegionVerb::revert_job
                      ? section.number("version", 0, 1'000'000).value_or(0)
                      : section.number("revision", 1, 1'000'000).value_or(1);
    step.one_way = section.boolean("one_way").value_or(false);
    step.force = section.boolean("force").value_or(false);
    step.global = section.boolean("global").value_or(false);
    step.purge = section.boolean("purge").value_or(false);
    step.broken = section.boolean("broken").value_or(false);
    if (!section.boolean("optional").value_or(false))
        step.expected_error = section.text("error").value_or("");
    step.within = timer(section, "within", region_time_max);
    step.text = region_step_text(step, all);
    section.finish();
    return step;
}

SharedJob read_shared_job(const YAML::Node& node, const ClusterReaders& readers) {
    Section section{node, "federation.jobs"};
    SharedJob job{readers.job(section), {}};
    job.load.position = section.position();
    inside(section, "strategy", [&](Section& strategy) {
        schema::MultiregionStrategy& read = *job.multiregion.mutable_strategy();
        read.set_max_parallel(
            static_cast<std::int32_t>(strategy.number("max_parallel", 0, regions_max).value_or(0)));
        read.set_on_failure(strategy.choice("on_failure", {"fail_all", "fail_local"}).value_or(""));
    });
    section.each("regions", [&](const YAML::Node& item) {
        Section one{item, "federation.jobs.regions"};
        schema::MultiregionRegion& region = *job.multiregion.add_regions();
        region.set_name(read_name(one, "name").value_or(""));
        if (const auto count = one.number("count", 0, 50'000))
            region.set_count(static_cast<std::int32_t>(*count));
        if (const auto datacenter = read_name(one, "datacenter"))
            region.add_datacenters(*datacenter);
        region.set_node_pool(read_name(one, "pool").value_or(""));
        if (const auto value = read_name(one, "meta")) {
            job.meta = {{"owner", "all"}, {"site", "all"}};
            schema::add_pair(*region.mutable_meta(), "site", *value);
        }
        one.finish();
    });
    schema::Job checked;
    *checked.mutable_multiregion() = job.multiregion;
    if (auto valid = jobspec::check_multiregion(checked); !valid)
        throw ReadingError{section.position(), valid.error().message};
    section.finish();
    return job;
}

RegionSpec read_region(const YAML::Node& node, const Scenario& top, const std::string& authority,
                       const ClusterReaders& readers) {
    Section section{node, "regions"};
    RegionSpec region{read_name(section, "name").value_or(section.required_text("name")),
                      read_name(section, "authority").value_or(authority), ReplicationToken::valid,
                      timer(section, "joins_at", top.phases.chaos).value_or(Duration{}), top};
    const auto token = section.choice("replication_token", {"valid", "none", "wrong"});
    if (token == "none") region.token = ReplicationToken::none;
    if (token == "wrong") region.token = ReplicationToken::wrong;
    Scenario& scenario = region.scenario;
    scenario.is_region = true;
    if (section.has("cluster")) scenario.cluster = {};
    if (section.has("swarm")) scenario.swarm = {};
    readers.sections(section, scenario);
    if (scenario.cluster.state || !scenario.swarm.draw.empty() || scenario.swarm.unlimited) {
        throw ReadingError{section.position(),
                           "a region cannot have cluster.state, swarm.draw or unlimited faults"};
    }
    scenario.cluster.region = read_name(section, "region").value_or(region.name);
    section.finish();
    check_references(scenario);
    return region;
}

}  // namespace

std::string region_step_text(const RegionStep& step, const RegionsScenario& all) {
    std::string text{std::ranges::find(region_verb_forms, step.verb, &RegionVerbForm::verb)->word};
    if (!step.name.empty()) text += " " + step.name;
    if (step.force) text += " by force";
    text += " in " + all.regions[step.in].name;
    if (step.to) text += " to " + all.regions[*step.to].name;
    if (step.verb == RegionVerb::cut) {
        text += " for " + duration_text(step.lasting);
    } else if (!step.region.empty()) {
        text += " for region " + step.region;
    }
    return text + " at " + duration_text(step.at);
}

std::string drawn_step_yaml(const RegionStep& step, const RegionsScenario& all) {
    const RegionVerbForm& form =
        *std::ranges::find(region_verb_forms, step.verb, &RegionVerbForm::verb);
    const auto rounded = [](Duration time) {
        return std::to_string(std::max<std::int64_t>(time / std::chrono::milliseconds{1}, 1)) +
               "ms";
    };
    YAML::Node node;
    node["at"] = rounded(step.at);
    node["do"] = std::string{form.word};
    node["in"] = all.regions[step.in].name;
    if (step.server) node["server"] = *step.server + 1;
    if (!form.subject.empty()) node[std::string{form.subject}] = step.name;
    const auto add_option = [&](const char* key, const auto& value) {
        if (std::ranges::count(form.options, std::string_view{key}) != 0) node[key] = value;
    };
    if (step.to) add_option("to", all.regions[*step.to].name);
    add_option("for", rounded(step.lasting));
    add_option("revision", step.number);
    add_option("version", step.number);
    if (step.one_way) add_option("one_way", true);
    if (step.force) add_option("force", true);
    if (step.global) add_option("global", true);
    if (step.purge) add_option("purge", true);
    if (step.broken) add_option("broken", true);
    if (step.verb >= RegionVerb::read) {
        if (!step.region.empty()) node["region"] = step.region;
        node["optional"] = true;
    }
    return YAML::Dump(node);
}

void read_regions(Section& file, Scenario& scenario, const ClusterReaders& readers) {
    if (!file.has("regions")) {
        if (file.has("federation")) file.refuse("federation", "it needs the section regions");
        return;
    }
    for (const char* const key : {"load", "timeline", "check"}) {
        if (file.has(key)) file.refuse(key, "with regions, write this section inside a region");
    }
    if (!scenario.phases.later_rounds.empty() || scenario.phases.core_is_quorum)
        file.refuse("phases", "with regions, there is no phase rest and no random quorum");
    auto all = std::make_shared<RegionsScenario>();
    Section section{
        file.has("federation") ? file.child("federation") : YAML::Node{YAML::NodeType::Map},
        "federation"};
    all->delay = section.parsed("delay", parse_distribution).value_or(all->delay);
    all->has_swarm = section.boolean("swarm").value_or(false);
    section.each("jobs", [&](const YAML::Node& item) {
        const JobLoad& load = all->jobs.emplace_back(read_shared_job(item, readers)).load;
        if (std::ranges::count(scenario.shared_jobs, load.id) != 0 || load.namespace_ != "default")
            throw ReadingError{load.position, "give the job its own id, and no namespace"};
        scenario.shared_jobs.push_back(load.id);
    });
    const std::string authority = read_name(section, "authority").value_or("");
    file.each("regions", [&](const YAML::Node& item) {
        RegionSpec region = read_region(item, scenario, authority, readers);
        if (all->regions.size() == regions_max ||
            std::ranges::count(all->regions, region.name, &RegionSpec::name) != 0)
            throw ReadingError{position_of(item), "write at most 9 regions, with different names"};
        all->regions.push_back(std::move(region));
    });
    if (all->regions.size() < 2) file.refuse("regions", "write at least two");
    section.each("timeline", [&](const YAML::Node& item) {
        all->timeline.push_back(read_region_step(item, *all, scenario));
    });
    section.finish();
    scenario = all->regions.front().scenario;
    for (std::size_t i = 1; i < all->regions.size(); ++i) {
        const Scenario& other = all->regions[i].scenario;
        std::ranges::copy(other.checks.sometimes, std::back_inserter(scenario.checks.sometimes));
        std::ranges::copy(other.warnings, std::back_inserter(scenario.warnings));
    }
    scenario.regions = std::move(all);
}

}  // namespace drover::sim
