#include "engine/regions/router.hpp"

#include "engine/base/quoted.hpp"
#include "engine/regions/gateway.hpp"
#include "engine/schema/federation.pb.h"
#include "engine/schema/objects/declarations.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/objects/work_budget.hpp"

namespace drover::regions {
namespace {

constexpr std::size_t open_requests_max = 16'384;
constexpr std::size_t open_bytes_max = std::size_t{256} << 20;
// The response to a forwarded write waits this long for the write to be replicated here.
constexpr Duration replication_wait = std::chrono::seconds{2};

schema::CallOptions::Reach reach_of(const schema::Request& request) {
    return schema::declaration_of(request).reach();
}

bool deletes_name(const schema::Request& request) {
    return request.has_delete_namespace() || request.has_delete_node_pool();
}

// A change of ACL objects is not among these, because its content decides whether it is global.
bool is_for_authority(const schema::Request& request) {
    return schema::declaration_of(request).at_authority();
}

// Only the gateway of another region may send these.
bool is_between_regions(const schema::Request& request) {
    return request.check_only() || reach_of(request) == schema::CallOptions::BETWEEN_REGIONS ||
           request.set_authority().authority().epoch() != 0 ||
           request.register_job().job().multiregion().has_rollout() ||
           request.plan_job().job().multiregion().has_rollout();
}

// Only this server's gateway may send these.
bool is_own_work(const schema::Request& request) {
    return reach_of(request) == schema::CallOptions::OWN_GATEWAY;
}

// A node belongs to the region of its servers.
bool stays_in_region(const schema::Request& request) {
    return !request.authentication().node_id().empty() ||
           reach_of(request) == schema::CallOptions::OWN_REGION;
}

bool names_other_region(const schema::Request& request, const std::string& region) {
    return !request.region().empty() && request.region() != region;
}

// The gateway that spreads a multiregion job holds a check and a write for each region.
std::size_t held_bytes(const schema::Request& request) {
    const int regions = request.register_job().job().multiregion().regions_size();
    if (regions == 0 || is_between_regions(request)) return request.ByteSizeLong();
    return static_cast<std::size_t>(2 * schema::memory_of(request) * regions);
}

}  // namespace

bool needs_gateway(const schema::Request& request, const std::string& region) {
    return names_other_region(request, region) || is_between_regions(request) ||
           is_own_work(request) || is_for_authority(request) || request.has_change_acl() ||
           request.has_set_authority() || request.has_revert_job() ||
           request.deregister_job().global() || request.register_job().job().has_multiregion() ||
           request.plan_job().job().has_multiregion();
}

Result<void> Router::admit(const RequestReceived& received) const {
    const schema::Request& request = *received.request;
    const bool is_from_region = received.origin == Origin::region;
    const bool is_for_region = names_other_region(request, context_.config.region);
    if (is_own_work(request) || (is_between_regions(request) && !is_from_region))
        return fail(Errc::permission_denied, "Permission denied: only servers send this request");
    if ((is_from_region && is_for_region) ||
        ((is_from_region || is_for_region) && stays_in_region(request))) {
        return fail(Errc::unsupported,
                    no_path_text(request.region(),
                                 "this server is in " + drover::quoted(context_.config.region) +
                                     "; name that region, or ask an agent of the other"));
    }
    if (request.region_hops() > hops_max) {
        return fail(Errc::conflict,
                    "the regions disagree about the authority, so nothing was written; try again, "
                    "and see `drover operator region status`");
    }
    if (open_.size() < open_requests_max && open_bytes_ < open_bytes_max) return {};
    return fail(Errc::overloaded, "too many requests wait for other regions; try again later");
}

void Router::on(const RequestReceived& received) {
    const Then reply = [this, ticket = received.ticket,
                        id = received.request->request_id()](const ResponsePtr& response) {
        close(ticket);
        if (id.empty() || response->request_id() == id)
            return context_.effects->push_back(Respond{ticket, response});
        auto named = std::make_shared<schema::Response>(*response);
        named->set_request_id(id);
        context_.effects->emplace_back(Respond{ticket, std::move(named)});
    };
    if (auto may = admit(received); !may) return reply(schema::failed_response(may.error()));
    const std::size_t bytes = held_bytes(*received.request);
    open_[received.ticket] = {bytes};
    open_bytes_ += bytes;
    if (const Forwarder::Handle handle = route(received, reply))
        open_.at(received.ticket).handle = handle;
}

void Router::on(const RequestAbandoned& abandoned) {
    const auto open = open_.find(abandoned.ticket);
    if (open == open_.end() || open->second.handle == 0) return;
    forwarder_.cancel(open->second.handle);
    close(abandoned.ticket);
}

void Router::close(Ticket ticket) {
    if (const auto open = open_.extract(ticket)) open_bytes_ -= open.mapped().bytes;
}

Forwarder::Handle Router::route(const RequestReceived& received, const Then& reply) {
    const schema::Request& request = *received.request;
    // Any server of the federation may ask how far a rollout is, if it knows the rollout's job.
    const Forwarder::Options options{.as_server = received.origin == Origin::server ||
                                                  request.query().has_rollouts()};
    if (request.query().has_replication()) return serve_replication(request, reply);
    if (names_other_region(request, context_.config.region) || is_between_regions(request))
        return forwarder_.send(received.request, options, reply);

    const bool replicates_acl = context_.config.acl_enabled && context_.is_replica();
    if (request.has_set_authority()) {
        authority_.move(request, reply);
    } else if ((context_.is_replica() && is_for_authority(request)) ||
               (replicates_acl &&
                state::is_global_change(context_.view->tables(), request.change_acl()))) {
        write_at_authority(request, received.origin, reply);
    } else if (replicates_acl && request.change_acl().has_remove_token()) {
        // The token may be a global one that has not reached this server yet.
        forwarder_.send(received.request, options, [=, this](const ResponsePtr& response) {
            if (!schema::has_failed_with(*response, Errc::invalid_argument) &&
                !schema::has_failed_with(*response, Errc::conflict))
                return reply(response);
            write_at_authority(*received.request, received.origin, reply);
        });
    } else if (deletes_name(request)) {
        delete_name(received.request, reply);
    } else if (!jobs_.take(request, reply)) {
        return forwarder_.send(received.request, options, reply);
    }
    return 0;
}

// Without ACLs the tables here are empty, which must not look like a deletion to the replica.
Forwarder::Handle Router::serve_replication(schema::Request request, const Then& reply) {
    schema::ReplicationQuery& query = *request.mutable_query()->mutable_replication();
    if (auto may = authority_.check_serves(query); !may) {
        reply(schema::failed_response(may.error()));
        return 0;
    }
    const std::string& own = context_.config.region;
    if (context_.config.acl_enabled || query.without_acl())
        return forwarder_.send_to(own, std::move(request), reply);
    query.set_without_acl(true);
    return forwarder_.send_to(own, std::move(request), [own, reply](const ResponsePtr& response) {
        if (response->has_failure()) return reply(response);
        auto partial = std::make_shared<schema::Response>(*response);
        partial->mutable_replication()->set_withheld(
            "region " + drover::quoted(own) +
            " has no access control, so only its namespaces and node pools are replicated; set "
            "acl.enabled there");
        reply(partial);
    });
}

void Router::write_at_authority(schema::Request request, Origin origin, const Then& reply) {
    if (origin == Origin::server) {
        request.clear_authentication();
        request.mutable_authentication()->set_token(context_.config.replication_token);
    }
    forwarder_.send_to(
        context_.authority().region(), std::move(request),
        [this, reply](const ResponsePtr& response) {
            if (response->has_failure()) return reply(response);
            replicating_.push_back({response, context_.now + replication_wait, reply});
        });
}

void Router::step() {
    const schema::Region* const region = context_.region();
    const std::uint64_t position = region != nullptr ? region->source().position() : 0;
    std::erase_if(replicating_, [&](const Replicating& write) {
        if (context_.is_replica() && context_.now < write.deadline &&
            position < write.response->index())
            return false;
        write.reply(write.response);
        return true;
    });
}

// A replica that cannot be asked does not prevent the deletion. It keeps the name while it uses it.
void Router::delete_name(const RequestPtr& request, const Then& reply) {
    std::vector<schema::Request> checks;
    for (const auto& [name, region] : context_.directory.regions()) {
        const membership::RemoteServer* const leader = region.leader();
        if (name == context_.config.region || leader == nullptr ||
            leader->status->authority().region() != context_.config.region)
            continue;
        schema::Request& check = checks.emplace_back(*request);
        check.set_region(name);
        check.set_check_only(true);
    }
    forwarder_.send_all(checks, [this, checks, request, reply](const auto& responses) {
        for (std::size_t i = 0; i < responses.size(); ++i) {
            if (!schema::has_failed_with(*responses[i], Errc::conflict)) continue;
            return reply(schema::failed_response(
                {Errc::conflict, "in region " + drover::quoted(checks[i].region()) + ", " +
                                     responses[i]->failure().message()}));
        }
        forwarder_.send(request, {}, reply);
    });
}

}  // namespace drover::regions
