// See access_checks.hpp. A watch is a blocking access check, which the servers refuse as soon as a
// token, role or policy changes for the worse. While no server answers, a stream goes on: an outage
// is when operators need their sessions most.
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
// A token that expires changes no table, so this bounds how long its streams outlive it.
constexpr Duration watch_wait = std::chrono::seconds{10};
constexpr Duration until_next_watch = std::chrono::hours{1};

std::shared_ptr<schema::Request> check_of(const Credential& who, const std::string& need,
                                          const std::string& allocation_id) {
    auto request = std::make_shared<schema::Request>();
    schema::Authentication& authentication = *request->mutable_authentication();
    authentication.set_token(who.token);
    authentication.set_node_id(who.node_id);  // without its secret, so a node is refused
    request->mutable_query()->mutable_check_access()->set_need(need);
    request->mutable_query()->mutable_check_access()->set_allocation_id(allocation_id);
    return request;
}

Error refusal_in(const schema::Response& response) {
    return {static_cast<Errc>(response.failure().code()), response.failure().message()};
}

std::shared_ptr<schema::Request> first_check_of(const NodeRequest& request) {
    if (request.file)
        return check_of(request.who, need_for(*request.file), request.file->allocation.raw());
    if (request.command)
        return check_of(request.who, need_for_commands, request.command->allocation.raw());
    const TaskWish& wish = *request.wish;
    return check_of(request.who, need_for(wish), is_about_node(wish) ? "" : wish.allocation.raw());
}

// The node makes a file's name of both, and the right to read logs must open no other file.
bool names_no_log(const FileRequest& request, const schema::Allocation& allocation) {
    return request.wanted == FileRequest::Wanted::output &&
           (task_in(allocation, request.task) == nullptr ||
            (request.stream != "stdout" && request.stream != "stderr"));
}

}  // namespace

Grant grant_for(const FileRequest& request, Credential who) {
    Grant grant{std::move(who), request.allocation, {}};
    if (request.follow) grant.needs.emplace_back(need_for(request));
    return grant;
}

Grant grant_for(const CommandWish& wish, Credential who) {
    Grant grant{std::move(who), wish.allocation, {need_for_commands}};
    if (wish.sees_node) grant.needs.emplace_back(need_for_node_commands);
    return grant;
}

Grant grant_for(const Inspection& inspection) {
    Grant grant{{inspection.token}, {}, {}};
    if (inspection.kind == Inspection::Kind::monitor)
        grant.needs.emplace_back(need_for(inspection));
    return grant;
}

struct AccessChecks::Impl : std::enable_shared_from_this<Impl> {
    explicit Impl(Servers ways) : servers{std::move(ways)} {}

    struct Watched {
        std::shared_ptr<const schema::Request> check;
        std::function<void(const Error&)> on_lost;
        std::uint64_t index{};
        bool is_under_way{};
    };

    // `then` gets a response that allows it, and `on_refusal` gets the error of any other.
    void ask(server::RequestPtr request, const OnVerdict& on_refusal,
             std::function<void(const schema::Response&)> then) {
        const std::lock_guard lock{door};
        if (is_closed) return;
        (void)servers.ask(std::move(request),
                          [self = shared_from_this(), on_refusal,
                           then = std::move(then)](const server::ResponsePtr& response) {
                              const std::lock_guard inside{self->door};
                              if (self->is_closed) return;
                              if (response->has_failure())
                                  return on_refusal(tl::unexpected{refusal_in(*response)});
                              then(*response);
                          });
    }

    // Logs and profiles help to mend a cluster: without a leader a server judges by its own state.
    void check_inspection(const Inspection& inspection, const OnVerdict& then) {
        const auto check = check_of({inspection.token}, need_for(inspection), "");
        const auto allow = [then, grant = grant_for(inspection)](const schema::Response&) {
            then(grant);
        };
        const auto on_refusal = [this, check, allow, then](const Result<Grant>& refusal) {
            if (refusal.error().code != Errc::no_leader) return then(refusal);
            auto stale = std::make_shared<schema::Request>(*check);
            stale->set_consistency(schema::STALE);
            ask(std::move(stale), then, allow);
        };
        ask(check, on_refusal, allow);
    }

    void go_on(NodeRequest request, const schema::Response& response, bool runs_here,
               const OnVerdict& then) {
        if (request.wish && is_about_node(*request.wish)) return then(Grant{});
        // The namespace of an allocation that the servers have forgotten is unknown.
        if (!response.has_allocation()) return then(fail(Errc::not_found, "Unknown allocation"));
        if (request.wish) return then(Grant{});
        if (request.file) {
            if (!names_no_log(*request.file, response.allocation()))
                return then(grant_for(*request.file, request.who));
            return then(fail(Errc::invalid_argument, "the allocation has no such task or log"));
        }
        CommandWish& command = *request.command;
        command.sees_node = sees_node(response.allocation(), command.task, runs_here);
        const Grant grant = grant_for(command, request.who);
        if (!command.sees_node) return then(grant);
        ask(check_of(request.who, need_for_node_commands, command.allocation.raw()), then,
            [then, grant](const schema::Response&) { then(grant); });
    }

    // All questions of watches are asked and abandoned here, so close() can end that.
    Duration look() {
        std::vector<std::pair<std::uint64_t, std::shared_ptr<schema::Request>>> due;
        std::vector<Asked> unwanted;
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
            std::erase_if(questions, [&](const auto& question) {
                if (watched.contains(question.first)) return false;
                unwanted.push_back(question.second);
                return true;
            });
            is_idle = watched.empty();
        }
        for (const Asked asked : unwanted) servers.abandon(asked);
        for (auto& [id, request] : due) {
            questions[id] = servers.ask(
                std::move(request),
                [self = shared_from_this(), watch = id](const server::ResponsePtr& response) {
                    self->heard(watch, *response);
                });
        }
        return is_idle ? until_next_watch : watch_pause;
    }

    void heard(std::uint64_t id, const schema::Response& response) {
        const Error error = refusal_in(response);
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

    // What a callback holds may end further watches, so it goes after the lock.
    void forget(std::uint64_t first, std::uint64_t end) {
        std::map<std::uint64_t, Watched> gone;
        const std::lock_guard lock{mutex};
        for (auto one = watched.lower_bound(first); one != watched.end() && one->first < end;)
            gone.insert(watched.extract(one++));
    }

    const Servers servers;
    std::recursive_mutex door;  // is held while a verdict is passed on, and guards the next
    bool is_closed{};
    std::map<std::uint64_t, Asked> questions;  // the last of each watch; of look()
    std::mutex mutex;                          // guards what follows
    std::map<std::uint64_t, Watched> watched;
    std::uint64_t next_id{};
    const Rounds::Turn* turn{};
};

AccessChecks::AccessChecks(Rounds& rounds, Servers servers, bool is_enabled)
    : is_enabled_{is_enabled}, impl_{std::make_shared<Impl>(std::move(servers))} {
    turn_ = rounds.begin([impl = impl_] { return std::optional{impl->look()}; });
    const std::lock_guard lock{impl_->mutex};
    impl_->turn = turn_.get();
}

AccessChecks::~AccessChecks() {
    close();
    impl_->forget(0, UINT64_MAX);
}

void AccessChecks::close() {
    {
        const std::lock_guard lock{impl_->door};
        impl_->is_closed = true;
    }
    {
        const std::lock_guard lock{impl_->mutex};
        impl_->turn = nullptr;
    }
    turn_.reset();
}

void AccessChecks::check(const NodeRequest& request, bool runs_here, OnVerdict then) {
    // Every verdict is passed on behind the door, so close() waits for one that uses the node.
    const std::lock_guard lock{impl_->door};
    if (impl_->is_closed) return then(fail(Errc::overloaded, "this agent is stopping; try again"));
    if (!is_enabled_) return then(Grant{});
    if (request.inspection) return impl_->check_inspection(*request.inspection, then);
    if (!request.file && !request.wish && !request.command)
        return then(fail(Errc::invalid_argument, "the stream's opening names no allocation"));
    const Credential& who = request.who;
    if (!who.node_id.empty() && request.file && request.file->wanted == FileRequest::Wanted::kept) {
        return impl_->ask(data_proof_check(who.node_id, request.file->allocation, who.data_proof),
                          then, [then](const schema::Response&) { then(Grant{}); });
    }
    impl_->ask(first_check_of(request), then,
               [impl = impl_.get(), request, runs_here, then](const schema::Response& response) {
                   impl->go_on(request, response, runs_here, then);
               });
}

AccessChecks::Watch AccessChecks::watch(const Grant& grant,
                                        const std::function<void(const Error&)>& on_lost) {
    if (!is_enabled_ || grant.needs.empty()) return nullptr;
    const std::lock_guard lock{impl_->mutex};
    const std::uint64_t first = impl_->next_id;
    if (impl_->watched.empty() && impl_->turn != nullptr) impl_->turn->soon();
    const std::string allocation = grant.allocation == Uuid{} ? "" : grant.allocation.raw();
    for (const std::string& need : grant.needs)
        impl_->watched[impl_->next_id++] = {check_of(grant.who, need, allocation), on_lost};
    return Watch{nullptr,
                 [impl = impl_, first, end = impl_->next_id](void*) { impl->forget(first, end); }};
}

}  // namespace drover::agent
