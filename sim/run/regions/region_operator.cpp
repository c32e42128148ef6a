#include "sim/run/regions/region_operator.hpp"

#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/schema/pairs.hpp"
#include "sim/run/regions/gateway_host.hpp"
#include "sim/run/regions/request_effects.hpp"
#include "sim/script/workloads/job_builder.hpp"

namespace drover::sim {
namespace {

// Starts an engine on a copy of the server's disk. Returns why the start was refused, or "".
std::string start_in_region(const World& world, const ServerProcess& process,
                            const std::string& region) {
    Disk disk = process.disk();
    std::size_t set_aside = 0;
    auto durable = disk.recover(set_aside);
    if (!durable) return durable.error().message;
    auto self = std::make_shared<schema::ServerInfo>(process.info());
    self->set_region(region);
    server::Config config;
    config.self = std::move(self);
    const auto engine = server::Server::recover(config, std::move(*durable), world.now(), 1);
    return engine ? "" : engine.error().message;
}

void fill_auth_method(schema::AclAuthMethod& method, const std::string& name) {
    method.set_name(name);
    method.set_type("JWT");
    method.set_token_locality("global");
    method.set_max_token_ttl(Duration{std::chrono::hours{1}}.count());
    method.mutable_config()->set_jwks_url("https://login.example/keys");
}

// The scenario's jobs are valid, so a plan can fail only for the lack of a region or of a right.
void check_refusal(World& world, const RegionStep& step, const schema::Failure& failure) {
    world.judge("region-step");
    if (failure.message().empty())
        return world.fail("region-step", step.text + " fails without a message");
    if (step.verb == RegionVerb::plan_job && !step.expected_error &&
        static_cast<Errc>(failure.code()) == Errc::invalid_argument)
        world.fail("region-step", step.text + " is refused as invalid: " + failure.message());
}

}  // namespace

void RegionOperator::start(const std::vector<RegionStep>& steps) {
    for (const SimulatedRegion& region : wan_.regions) {
        const std::string& authority = region.spec->authority;
        if (region.has_acl() && (authority.empty() || authority == region.name()))
            bootstrap(region);
    }
    for (const RegionStep& step : steps)
        wan_.regions[step.in].world->at(Instant{step.at}, [this, step](World&) { perform(step); });
}

void RegionOperator::bootstrap(const SimulatedRegion& region) {
    if (region.latest.find<state::AclBootstraps>(state::OnlyRow::only)) return;
    region.world->after(std::chrono::seconds{1}, [this, &region](World&) { bootstrap(region); });
    GatewayHost* const host = region.running_host();
    if (host == nullptr) return;
    auto request = std::make_shared<schema::Request>();
    request->mutable_change_acl()->mutable_bootstrap()->mutable_token()->set_secret_id(root_secret);
    host->ask(request, regions::Origin::user, [](const auto&) {});
}

void RegionOperator::perform(const RegionStep& step) {
    const SimulatedRegion& region = wan_.regions[step.in];
    World& world = *region.world;
    world.trace.event(world.now(), "region.step", 0, static_cast<std::uint64_t>(step.verb),
                      fingerprint(step.name), step.text);
    if (step.verb == RegionVerb::cut) return wan_.cut(step);
    GatewayHost* const host =
        region.running_host(step.server ? *step.server : prng_.below(region.hosts.size()));
    if (host == nullptr) return judge(step, "no server of the region runs");
    if (step.verb == RegionVerb::force_leave) return host->force_leave(step.name);
    if (step.verb == RegionVerb::start_in_region)
        return judge(step, start_in_region(world, host->server(), step.name));
    ++open_requests_;
    if (step.verb == RegionVerb::set_authority) has_moved_authority_ = true;
    if (!unsettled_names_.insert(step.name).second) contested_names_.insert(step.name);
    host->ask(request_for(step), regions::Origin::user,
              [this, step](const regions::ResponsePtr& response) {
                  --open_requests_;
                  if (response && !response->has_failure()) record(step, *response);
                  if (response && response->has_failure())
                      check_refusal(*wan_.regions[step.in].world, step, response->failure());
                  judge(step, response ? response->failure().message() : "the server has crashed");
              });
}

std::shared_ptr<schema::Request> RegionOperator::request_for(const RegionStep& step) {
    const SimulatedRegion& region = wan_.regions[step.in];
    auto request = std::make_shared<schema::Request>();
    const std::string note = std::to_string(prng_.below(3));
    switch (step.verb) {
        case RegionVerb::watch:
            if (const auto* const at = wan_.find(step.region.empty() ? region.name() : step.region))
                request->mutable_query()->set_min_index(at->latest.applied_index());
            request->mutable_query()->set_wait_ns(Duration{std::chrono::seconds{30}}.count());
            [[fallthrough]];
        case RegionVerb::read:
            request->mutable_query()->mutable_list_namespaces();
            break;
        case RegionVerb::put_namespace:
            request->mutable_upsert_namespace()->set_name(step.name);
            request->mutable_upsert_namespace()->set_description(note);
            break;
        case RegionVerb::delete_namespace:
            request->set_delete_namespace(step.name);
            break;
        case RegionVerb::put_quota:
            request->mutable_upsert_quota()->set_name(step.name);
            request->mutable_upsert_quota()->set_description(note);
            break;
        case RegionVerb::delete_quota:
            request->set_delete_quota(step.name);
            break;
        case RegionVerb::put_pool:
            request->mutable_upsert_node_pool()->set_name(step.name);
            request->mutable_upsert_node_pool()->set_description(note);
            break;
        case RegionVerb::delete_pool:
            request->set_delete_node_pool(step.name);
            break;
        case RegionVerb::set_authority:
            history_.was_forced |= step.force;
            request->mutable_set_authority()->mutable_authority()->set_region(step.name);
            request->mutable_set_authority()->set_force(step.force);
            break;
        default:
            step.verb >= RegionVerb::run_job
                ? fill_job_request(step, *request)
                : fill_acl_request(step, *request->mutable_change_acl());
    }
    request->set_request_id(Uuid::mint(region.world->wall(), prng_).raw());
    request->set_region(step.region.empty() ? region.name() : step.region);
    request->mutable_authentication()->set_token(root_secret);
    return request;
}

// A role has the policy of its own name, and a binding rule belongs to the method of that name.
void RegionOperator::fill_acl_request(const RegionStep& step, schema::AclChange& change) {
    switch (step.verb) {
        case RegionVerb::put_policy:
            change.mutable_put_policy()->set_name(step.name);
            change.mutable_put_policy()->set_description(std::to_string(prng_.below(3)));
            return change.mutable_put_policy()->set_rules(R"(node { policy = "read" })");
        case RegionVerb::delete_policy:
            history_.deleted_policies.insert(step.name);
            return change.set_remove_policy(step.name);
        case RegionVerb::put_role:
            change.mutable_put_role()->set_name(step.name);
            return change.mutable_put_role()->add_policies()->set_name(step.name);
        case RegionVerb::put_auth_method:
            return fill_auth_method(*change.mutable_put_auth_method(), step.name);
        case RegionVerb::delete_auth_method:
            return change.set_remove_auth_method(step.name);
        case RegionVerb::put_binding_rule:
            change.mutable_put_binding_rule()->set_auth_method(step.name);
            return change.mutable_put_binding_rule()->set_bind_type("management");
        case RegionVerb::create_token:
            ++history_.token_requests[step.name];
            change.mutable_put_token()->set_name(step.name);
            change.mutable_put_token()->set_type("management");
            return change.mutable_put_token()->set_global(step.global);
        default:
            break;
    }
    const auto token = history_.tokens.find(step.name);
    if (token == history_.tokens.end()) return change.set_remove_token(Uuid{}.raw());
    token->second.may_be_deleted = true;
    change.set_remove_token(token->second.accessor.raw());
}

void RegionOperator::fill_job_request(const RegionStep& step, schema::Request& request) {
    if (step.verb == RegionVerb::stop_job) {
        request = *deregister_request({}, {"default", step.name}, step.purge);
        return request.mutable_deregister_job()->set_global(step.global);
    }
    if (step.verb == RegionVerb::revert_job) {
        request.mutable_revert_job()->set_job_id(step.name);
        return request.mutable_revert_job()->set_version(step.number);
    }
    if (step.verb == RegionVerb::unblock) {
        const auto* const at =
            step.region.empty() ? &wan_.regions[step.in] : wan_.find(step.region);
        const auto latest = at ? at->latest.latest_deployment({"default", step.name}) : nullptr;
        if (latest) history_.unblocked_rollouts.insert(latest->rollout_id());
        if (latest) request.mutable_update_deployment()->set_deployment_id(latest->id());
        return request.mutable_update_deployment()->set_action(
            schema::UpdateDeploymentRequest::UNBLOCK);
    }
    const SharedJob& shared = *std::ranges::find(scenario_.jobs, step.name,
                                                 [](const SharedJob& one) { return one.load.id; });
    schema::Job& job = step.verb == RegionVerb::run_job
                           ? *request.mutable_register_job()->mutable_job()
                           : *request.mutable_plan_job()->mutable_job();
    job = register_request({}, shared.load, shared.load.count, step.number, step.broken)
              ->register_job()
              .job();
    *job.mutable_multiregion() = shared.multiregion;
    for (const auto& [key, value] : shared.meta) {
        schema::add_pair(*job.mutable_meta(), key, value);
    }
}

void RegionOperator::record(const RegionStep& step, const schema::Response& response) {
    World& world = *wan_.regions[step.in].world;
    unsettled_names_.erase(step.name);
    if (!has_moved_authority_ && !contested_names_.contains(step.name)) {
        world.judge("region-step");
        if (const auto fault = missing_effect(scenario_, wan_, step, response); !fault.empty())
            world.fail("region-step", step.text + " succeeded, but " + fault);
    }
    if (step.verb == RegionVerb::create_token && !response.acl().tokens().empty()) {
        history_.tokens[step.name] = {state::to_uuid(response.acl().tokens(0).accessor_id()),
                                      step.global};
    } else if (step.verb == RegionVerb::delete_token) {
        history_.tokens.at(step.name).revoked_at = world.now();
        world.marks.add("region.token.revoked");
    } else if (step.verb == RegionVerb::set_authority) {
        world.marks.add("region.authority.moved");
    }
    for (const auto& group : response.job_planned().annotations().desired_tg_updates())
        world.marks.add("region.placement.planned", group.place());
}

void RegionOperator::judge(const RegionStep& step, const std::string& error) const {
    World& world = *wan_.regions[step.in].world;
    const std::string outcome = step.text + (error.empty() ? " succeeded" : " failed: " + error);
    world.trace.event(world.now(), "region.step.ended", 0, error.empty() ? 1 : 0, 0, outcome);
    if (step.expected_error || step.within) world.judge("region-step");
    if (const auto& expected = step.expected_error) {
        if (expected->empty() && !error.empty()) world.fail("region-step", outcome);
        if (!error.contains(*expected))
            world.fail("region-step", outcome + "; its error should contain: " + *expected);
    }
    const Duration taken = world.now() - Instant{step.at};
    if (step.within && taken > *step.within)
        world.fail("region-step", step.text + " took " + duration_text(taken));
}

}  // namespace drover::sim
