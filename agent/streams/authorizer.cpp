// See authorizer.hpp. A watch is a blocking ACL query, which the servers deny as soon as a token,
// role or policy loses the capability. Streams stay open while no server answers, because operators
// need their sessions most during an outage.
#include "agent/streams/authorizer.hpp"

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <utility>

#include "agent/streams/migration_token.hpp"
#include "agent/streams/required_capabilities.hpp"
#include "engine/schema/request.pb.h"

namespace drover::agent {
namespace {

constexpr Duration watch_pause = std::chrono::milliseconds{500};
// The expiry of a token changes no table and wakes no query. This wait therefore bounds how long a
// stream outlives its token.
constexpr Duration watch_wait = std::chrono::seconds{10};
constexpr Duration until_next_watch = std::chrono::hours{1};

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

Error error_in(const schema::Response& response) {
    return {static_cast<Errc>(response.failure().code()), response.failure().message()};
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

struct StreamAuthorizer::Impl : std::enable_shared_from_this<Impl> {
    explicit Impl(Servers ways) : servers{std::move(ways)} {}

    struct Watched {
        std::shared_ptr<const schema::Request> check;
        std::function<void(const Error&)> on_lost;
        std::uint64_t index{};
        bool is_under_way{};
    };

    // Sends an ACL query. `then` receives a successful response, and `on_denied` receives any
    // error.
    void ask(RequestPtr request, const OnDecision& on_denied,
             std::function<void(const schema::Response&)> then) {
        const std::lock_guard lock{shutdown_guard};
        if (is_closed) return;
        (void)servers.ask(std::move(request),
                          [self = shared_from_this(), on_denied,
                           then = std::move(then)](const ResponsePtr& response) {
                              const std::lock_guard inside{self->shutdown_guard};
                              if (self->is_closed) return;
                              if (response->has_failure())
                                  return on_denied(tl::unexpected{error_in(*response)});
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

    // Sends and cancels the queries of all watches. No other function does, so close() stops the
    // queries by stopping this timer.
    Duration tick() {
        std::vector<std::pair<std::uint64_t, std::shared_ptr<schema::Request>>> due;
        std::vector<RequestHandle> unwanted;
        bool is_idle = false;
        {
            const std::lock_guard lock{mutex};
            for (auto& [id, one] : watched) {
                if (std::exchange(one.is_under_way, true)) continue;
                auto request = std::make_shared<schema::Request>(*one.check);
                request->mutable_query()->set_min_index(one.index);
                request->mutable_query()->set_wait_ns(watch_wait.count());
                due.emplace_back(id, std::move(request));
            }
            std::erase_if(pending, [&](const auto& question) {
                if (watched.contains(question.first)) return false;
                unwanted.push_back(question.second);
                return true;
            });
            is_idle = watched.empty();
        }
        for (const RequestHandle handle : unwanted) servers.abandon(handle);
        for (auto& [id, request] : due) {
            pending[id] =
                servers.ask(std::move(request),
                            [self = shared_from_this(), watch = id](const ResponsePtr& response) {
                                self->on_response(watch, *response);
                            });
        }
        return is_idle ? until_next_watch : watch_pause;
    }

    void on_response(std::uint64_t id, const schema::Response& response) {
        const Error error = error_in(response);
        std::unique_lock lock{mutex};
        const auto found = watched.find(id);
        if (found == watched.end()) return;
        if (error.code != Errc::permission_denied) {
            found->second.is_under_way = false;
            if (!response.has_failure())
                found->second.index = std::max<std::uint64_t>(response.index(), 1);
            return;
        }
        const auto lost = watched.extract(found);
        lock.unlock();
        lost.mapped().on_lost(error);
    }

    // Callbacks are destroyed after the lock is released, because their destructors may end other
    // watches.
    void forget(std::uint64_t first, std::uint64_t end) {
        std::map<std::uint64_t, Watched> gone;
        const std::lock_guard lock{mutex};
        for (auto one = watched.lower_bound(first); one != watched.end() && one->first < end;)
            gone.insert(watched.extract(one++));
    }

    const Servers servers;
    std::recursive_mutex shutdown_guard;  // guards is_closed; held while a decision is delivered
    bool is_closed{};
    std::map<std::uint64_t, RequestHandle>
        pending;       // latest query of each watch; only tick() uses it
    std::mutex mutex;  // guards the members below
    std::map<std::uint64_t, Watched> watched;
    std::uint64_t next_id{};
    const Poller::Handle* turn{};
};

StreamAuthorizer::StreamAuthorizer(Poller& poller, Servers servers, bool is_enabled)
    : is_enabled_{is_enabled}, impl_{std::make_shared<Impl>(std::move(servers))} {
    turn_ = poller.begin([impl = impl_] { return std::optional{impl->tick()}; });
    const std::lock_guard lock{impl_->mutex};
    impl_->turn = turn_.get();
}

StreamAuthorizer::~StreamAuthorizer() {
    close();
    impl_->forget(0, UINT64_MAX);
}

void StreamAuthorizer::close() {
    {
        const std::lock_guard lock{impl_->shutdown_guard};
        impl_->is_closed = true;
    }
    {
        const std::lock_guard lock{impl_->mutex};
        impl_->turn = nullptr;
    }
    turn_.reset();
}

void StreamAuthorizer::check(const NodeRequest& request, bool runs_here, OnDecision then) {
    // Every decision is delivered under this lock, so close() waits for a callback that is using
    // the node.
    const std::lock_guard lock{impl_->shutdown_guard};
    if (impl_->is_closed) return then(fail(Errc::overloaded, "this agent is stopping; try again"));
    if (!is_enabled_) return then(Grant{});
    if (request.inspection) return impl_->check_inspection(*request.inspection, then);
    if (!request.file && !request.operation && !request.command)
        return then(fail(Errc::invalid_argument, "the request names no allocation"));
    const Credential& credential = request.credential;
    if (!credential.node_id.empty() && request.file &&
        request.file->wanted == FileRequest::Wanted::kept) {
        return impl_->ask(migration_token_check(credential.node_id, request.file->allocation,
                                                credential.data_proof),
                          then, [then](const schema::Response&) { then(Grant{}); });
    }
    impl_->ask(first_check_of(request), then,
               [impl = impl_.get(), request, runs_here, then](const schema::Response& response) {
                   impl->go_on(request, response, runs_here, then);
               });
}

StreamAuthorizer::Watch StreamAuthorizer::watch(const Grant& grant,
                                                const std::function<void(const Error&)>& on_lost) {
    if (!is_enabled_ || grant.needs.empty()) return nullptr;
    const std::lock_guard lock{impl_->mutex};
    const std::uint64_t first = impl_->next_id;
    if (impl_->watched.empty() && impl_->turn != nullptr) impl_->turn->soon();
    const std::string allocation = grant.allocation == Uuid{} ? "" : grant.allocation.raw();
    for (const std::string& need : grant.needs)
        impl_->watched[impl_->next_id++] = {check_of(grant.credential, need, allocation), on_lost};
    return Watch{nullptr,
                 [impl = impl_, first, end = impl_->next_id](void*) { impl->forget(first, end); }};
}

}  // namespace drover::agent
