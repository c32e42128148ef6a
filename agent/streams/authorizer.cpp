// See authorizer.hpp. A watch is a blocking ACL query, which the servers deny as soon as a token,
// role or policy loses the capability. Streams stay open while no server answers, because operators
// need their sessions most during an outage.
#include "agent/streams/authorizer.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "agent/streams/migration_token.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/schema/objects/failure.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {
namespace {

constexpr Duration watch_pause = std::chrono::milliseconds{500};
// The expiry of a token changes no table and wakes no query. This wait therefore bounds how long a
// stream outlives its token.
constexpr Duration watch_wait = std::chrono::seconds{10};

std::shared_ptr<schema::Request> check_of(const Credential& credential, const std::string& need,
                                          const std::string& allocation_id) {
    auto request = std::make_shared<schema::Request>();
    schema::Authentication& authentication = *request->mutable_authentication();
    authentication.set_token(credential.token);
    authentication.set_node_id(credential.node_id);  // no secret is sent, so a node is denied
    request->mutable_query()->mutable_check_access()->set_need(need);
    request->mutable_query()->mutable_check_access()->set_allocation_id(allocation_id);
    return request;
}

std::shared_ptr<schema::Request> first_check_of(const NodeRequest& request) {
    if (request.file)
        return check_of(request.credential, required_capability(*request.file),
                        request.file->allocation.raw());
    if (request.command)
        return check_of(request.credential, exec_capability, request.command->allocation.raw());
    const TaskRequest& operation = *request.operation;
    return check_of(request.credential, required_capability(operation),
                    is_about_node(operation) ? "" : operation.allocation.raw());
}

// The node builds a file name from the task and the stream. Both are validated so that the
// read-logs capability cannot open any other file.
bool names_no_log(const FileRequest& request, const schema::Allocation& allocation) {
    return request.wanted == FileRequest::Wanted::output &&
           (task_in(allocation, request.task) == nullptr ||
            (request.stream != "stdout" && request.stream != "stderr"));
}

}  // namespace

Grant grant_for(const FileRequest& request, Credential credential) {
    Grant grant{std::move(credential), request.allocation, {}};
    if (request.follow) grant.needs.emplace_back(required_capability(request));
    return grant;
}

Grant grant_for(const ExecRequest& operation, Credential credential) {
    Grant grant{std::move(credential), operation.allocation, {exec_capability}};
    if (operation.sees_node) grant.needs.emplace_back(node_exec_capability);
    return grant;
}

Grant grant_for(const DebugRequest& inspection) {
    Grant grant{{inspection.token}, {}, {}};
    if (inspection.kind == DebugRequest::Kind::monitor)
        grant.needs.emplace_back(required_capability(inspection));
    return grant;
}

// Everything here runs on the strand.
struct StreamAuthorizer::Impl {
    struct Watched {
        std::shared_ptr<const schema::Request> check;
        std::function<void(const Error&)> on_lost;
        std::uint64_t index{};
        std::optional<RequestHandle> query{};
    };

    RequestHandle send(RequestPtr request, OnResponse then) {
        return servers.ask(std::move(request), [post = strand.poster(), then = std::move(then)](
                                                   const ResponsePtr& response) {
            post([then, response] { then(response); });
        });
    }

    // Sends an ACL query. `then` receives a successful response, and `on_denied` receives any
    // error.
    void ask(RequestPtr request, const OnDecision& on_denied,
             std::function<void(const schema::Response&)> then) {
        send(std::move(request), [on_denied, then = std::move(then)](const ResponsePtr& response) {
            if (response->has_failure()) return on_denied(tl::unexpected{error_in(*response)});
            then(*response);
        });
    }

    // Operators need logs and profiles to repair a cluster. Without a leader, the check therefore
    // falls back to a stale read on one server.
    void check_inspection(const DebugRequest& inspection, const OnDecision& then) {
        const auto check = check_of({inspection.token}, required_capability(inspection), "");
        const auto allow = [then, grant = grant_for(inspection)](const schema::Response&) {
            then(grant);
        };
        const auto on_denied = [this, check, allow, then](const Result<Grant>& denial) {
            if (denial.error().code != Errc::no_leader) return then(denial);
            auto stale = std::make_shared<schema::Request>(*check);
            stale->set_consistency(schema::STALE);
            ask(std::move(stale), then, allow);
        };
        ask(check, on_denied, allow);
    }

    void go_on(NodeRequest request, const schema::Response& response, bool runs_here,
               const OnDecision& then) {
        if (request.operation && is_about_node(*request.operation)) return then(Grant{});
        // Without the allocation's record, the namespace to authorize against is unknown.
        if (!response.has_allocation()) return then(fail(Errc::not_found, "Unknown allocation"));
        if (request.operation) return then(Grant{});
        if (request.file) {
            if (!names_no_log(*request.file, response.allocation()))
                return then(grant_for(*request.file, request.credential));
            return then(fail(Errc::invalid_argument, "the allocation has no such task or log"));
        }
        ExecRequest& command = *request.command;
        command.sees_node = sees_node(response.allocation(), command.task, runs_here);
        const Grant grant = grant_for(command, request.credential);
        if (!command.sees_node) return then(grant);
        ask(check_of(request.credential, node_exec_capability, command.allocation.raw()), then,
            [then, grant](const schema::Response&) { then(grant); });
    }

    void check(const NodeRequest& request, bool runs_here, const OnDecision& then) {
        if (request.inspection) return check_inspection(*request.inspection, then);
        if (!request.file && !request.operation && !request.command)
            return then(fail(Errc::invalid_argument, "the request names no allocation"));
        const Credential& credential = request.credential;
        if (!credential.node_id.empty() && request.file &&
            request.file->wanted == FileRequest::Wanted::kept) {
            return ask(migration_token_check(credential.node_id, request.file->allocation,
                                             credential.data_proof),
                       then, [then](const schema::Response&) { then(Grant{}); });
        }
        ask(first_check_of(request), then,
            [this, request, runs_here, then](const schema::Response& response) {
                go_on(request, response, runs_here, then);
            });
    }

    void renew(std::uint64_t id) {
        const auto found = watched.find(id);
        if (found == watched.end()) return;
        auto request = std::make_shared<schema::Request>(*found->second.check);
        request->mutable_query()->set_min_index(found->second.index);
        request->mutable_query()->set_wait_ns(watch_wait.count());
        found->second.query = send(std::move(request), [this, id](const ResponsePtr& response) {
            on_response(id, *response);
        });
    }

    void on_response(std::uint64_t id, const schema::Response& response) {
        const auto found = watched.find(id);
        if (found == watched.end()) return;
        if (has_failed_with(response, Errc::permission_denied))
            return watched.extract(found).mapped().on_lost(error_in(response));
        found->second.query.reset();
        if (!response.has_failure())
            found->second.index = std::max<std::uint64_t>(response.index(), 1);
        strand.after(watch_pause, [this, id] { renew(id); });
    }

    void forget(std::uint64_t first, std::uint64_t end) {
        for (std::uint64_t id = first; id < end; ++id) {
            const auto one = watched.extract(id);
            if (one && one.mapped().query) servers.abandon(*one.mapped().query);
        }
    }

    io::Strand& strand;
    const Servers servers;
    std::map<std::uint64_t, Watched> watched{};
    std::atomic<std::uint64_t> next_id{};  // used on any thread
};

StreamAuthorizer::StreamAuthorizer(io::Strand& strand, Servers servers, bool is_enabled)
    : is_enabled_{is_enabled}, impl_{new Impl{strand, std::move(servers)}} {}

StreamAuthorizer::~StreamAuthorizer() = default;

void StreamAuthorizer::check(const NodeRequest& request, bool runs_here, OnDecision then) {
    impl_->strand.post([this, request, runs_here, then = std::move(then)] {
        if (!is_enabled_) return then(Grant{});
        impl_->check(request, runs_here, then);
    });
}

StreamAuthorizer::Watch StreamAuthorizer::watch(const Grant& grant,
                                                const std::function<void(const Error&)>& on_lost) {
    if (!is_enabled_ || grant.needs.empty()) return nullptr;
    const std::uint64_t first = impl_->next_id.fetch_add(grant.needs.size());
    impl_->strand.post([impl = impl_.get(), id = first, grant, on_lost]() mutable {
        const std::string allocation = grant.allocation == Uuid{} ? "" : grant.allocation.raw();
        for (const std::string& need : grant.needs) {
            impl->watched[id] = {check_of(grant.credential, need, allocation), on_lost};
            impl->renew(id++);
        }
    });
    const auto forget = [impl = impl_.get(), first, end = first + grant.needs.size()] {
        impl->forget(first, end);
    };
    return Watch{nullptr, [post = impl_->strand.poster(), forget](void*) { post(forget); }};
}

}  // namespace drover::agent
