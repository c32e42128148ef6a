// Turns requests for variables and root keys into log entries, and builds their responses. See
// draft.hpp.
#include <algorithm>

#include "engine/base/duration.hpp"
#include "engine/base/quoted.hpp"
#include "engine/server/writes/active_key.hpp"
#include "engine/server/writes/writes.hpp"

namespace drover::server {
namespace {

using VariableChange = schema::VariableChange;

constexpr std::size_t variable_path_max = 128;
constexpr Duration usual_lock_time = std::chrono::seconds{15};
constexpr Duration lock_ttl_min = std::chrono::seconds{10};
constexpr Duration lock_time_max = std::chrono::hours{24};

bool is_path_character(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view{"-_~/"}.contains(c);
}

bool is_below(std::string_view path, std::string_view folder) {
    return path.starts_with(folder) && (path.size() == folder.size() || path[folder.size()] == '/');
}

Result<void> check_variable_path(std::string_view path) {
    if (path.empty() || path.size() > variable_path_max ||
        !std::ranges::all_of(path, is_path_character)) {
        return fail(Errc::invalid_argument, "invalid path " + quoted(path) +
                                                ": write 1 to 128 letters, digits, -, _, ~ and /");
    }
    constexpr std::string_view templates = "nomad/job-templates/";
    const bool is_template = path.starts_with(templates) && path.size() > templates.size() &&
                             path.find('/', templates.size()) == std::string_view::npos;
    if (!is_below(path, "nomad") || is_below(path, "nomad/jobs") ||
        is_below(path, "nomad/sentinel") || is_template)
        return {};
    return fail(Errc::invalid_argument,
                "invalid path " + quoted(path) +
                    ": \"nomad\" is a reserved top-level directory path; below it, write to "
                    "\"nomad/jobs\", a path below that, or \"nomad/job-templates/NAME\"");
}

Result<void> complete_lock(const DraftContext& context, schema::VariableLock& lock) {
    if (lock.ttl() == 0) lock.set_ttl(usual_lock_time.count());
    if (lock.lock_delay() == 0) lock.set_lock_delay(usual_lock_time.count());
    if (Duration{lock.ttl()} < lock_ttl_min || Duration{lock.ttl()} > lock_time_max) {
        return fail(Errc::invalid_argument, "the lock's TTL is " +
                                                duration_text(Duration{lock.ttl()}) +
                                                "; TTL must be between 10 seconds and 24 hours");
    }
    if (lock.lock_delay() < 0 || Duration{lock.lock_delay()} > lock_time_max) {
        return fail(Errc::invalid_argument, "the lock's delay is " +
                                                duration_text(Duration{lock.lock_delay()}) +
                                                "; it must be positive and at most 24 hours");
    }
    if (lock.id().empty()) lock.set_id(context.request.authentication().vouched().fresh_secret());
    if (lock.id().empty()) return fail(Errc::internal, "the server's host gave no id for the lock");
    return {};
}

Result<void> check_variable_change(const VariableChange& change) {
    const schema::Variable& variable = change.variable();
    if (!variable.items().empty())
        return fail(Errc::internal, "the server's host has not sealed the variable's items");
    if (variable.namespace_() == "*")
        return fail(Errc::invalid_argument, "can not target wildcard (\"*\") namespace");
    const auto operation = change.operation();
    const bool needs_lock =
        operation == VariableChange::RELEASE || operation == VariableChange::RENEW;
    if (needs_lock && variable.lock().id().empty())
        return fail(Errc::invalid_argument, "missing lock information: give the lock's ID");
    if (operation == VariableChange::SET && variable.has_lock() && variable.lock().id().empty()) {
        return fail(Errc::invalid_argument,
                    "variable should not contain lock definition; take a lock with ?lock-acquire");
    }
    if (operation == VariableChange::REKEY && !change.has_check_index())
        return fail(Errc::invalid_argument, "a variable is rekeyed at the index that was read");
    return operation == VariableChange::REMOVE ? Result<void>{}
                                               : check_variable_path(variable.path());
}

bool brings_sealed_items(const VariableChange& change) {
    const auto operation = change.operation();
    return !change.variable().key_id().empty() &&
           (operation == VariableChange::SET || operation == VariableChange::ACQUIRE ||
            operation == VariableChange::REKEY);
}

Result<Draft> draft_change_variable(const DraftContext& context) {
    auto entry = entry_for(context);
    VariableChange& change = *entry->mutable_change_variable() = context.request.change_variable();
    schema::Variable& variable = *change.mutable_variable();
    if (variable.namespace_().empty()) variable.set_namespace_(namespace_of(context.request));
    if (auto good = check_variable_change(change); !good) return tl::unexpected{good.error()};
    if (change.operation() == VariableChange::RENEW) return Draft{};
    if (brings_sealed_items(change)) {
        if (auto good = check_sealed_by_active_key(context.view, variable.key_id()); !good)
            return tl::unexpected{good.error()};
    }
    if (change.operation() == VariableChange::ACQUIRE) {
        if (auto good = complete_lock(context, *variable.mutable_lock()); !good)
            return tl::unexpected{good.error()};
    }
    return Draft{sealed(std::move(entry))};
}

// The response includes only items that the caller has just written, since it may lack read access.
void fill_variable_response(const AppliedWrite& written) {
    const VariableChange& change = written.entry.change_variable();
    schema::VariableWritten& out = *written.response.mutable_variable_written();
    const auto row = written.after.find<state::Variables>(state::Variables::key(change.variable()));
    if (!row) return;
    *out.mutable_variable() = *row;
    if (change.operation() == VariableChange::REKEY || row->sealed() != change.variable().sealed())
        out.mutable_variable()->clear_sealed();
}

Result<Draft> draft_change_root_key(const RequestContext& context) {
    auto entry = entry_for(context);
    schema::RootKeyChange& change = *entry->mutable_change_root_key() =
        context.request.change_root_key();
    if (change.has_add()) {
        schema::RootKey& key = *change.mutable_add();
        if (key.material().empty())
            return fail(Errc::internal, "the server's host has made no key");
        if (change.full() && key.publish_time() != 0)
            return fail(Errc::invalid_argument,
                        "keyring cannot be prepublished and full rotated at the same time");
        key.set_create_time(context.mint.wall.value());
        key.clear_create_index();
    }
    if (change.has_rewrap() && change.rewrap().material().empty())
        return fail(Errc::internal, "the server's host has wrapped no key");
    return Draft{sealed(std::move(entry))};
}

void fill_root_key_response(const AppliedWrite& written) {
    schema::RootKeyList& out = *written.response.mutable_root_keys();
    const Uuid id = state::RootKeys::key(written.entry.change_root_key().add());
    if (const auto row = written.after.find<state::RootKeys>(id))
        (*out.add_keys() = *row).clear_material();
}

}  // namespace

void fill_variable_conflict_response(const AppliedWrite& written, const acl::Caller& caller) {
    const schema::Variable& requested = written.entry.change_variable().variable();
    written.response.mutable_variable_written()->set_conflict(true);
    schema::Variable& out = *written.response.mutable_variable_written()->mutable_variable();
    const auto row = written.after.find<state::Variables>(state::Variables::key(requested));
    if (!row || (row->has_lock() && row->lock().id() != requested.lock().id())) {
        out.set_namespace_(requested.namespace_());
        out.set_path(requested.path());
        return;
    }
    out = *row;
    if (!caller.permissions->allows_variable(row->namespace_(), row->path(),
                                             acl::VariableCapability::read))
        out.clear_sealed();
}

std::span<const Write> variable_writes() {
    static constexpr std::array table{
        Write{schema::Request::kChangeVariable, AppliedView{}, draft_change_variable,
              fill_variable_response},
        Write{schema::Request::kChangeRootKey, NoView{}, draft_change_root_key,
              fill_root_key_response},
    };
    return table;
}

}  // namespace drover::server
