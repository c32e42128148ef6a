// Applies changes to variables, with check-and-set and locks. A conflicting write fails with
// Errc::conflict and changes nothing.
#include "engine/base/quoted.hpp"
#include "engine/schema/variable.pb.h"
#include "engine/state/apply/apply.hpp"
#include "engine/state/quotas/ledger.hpp"
#include "engine/state/rules/names.hpp"

namespace drover::state {
namespace {

using Change = schema::VariableChange;

Result<void> check_race(const Change& change, const schema::Variable* stored) {
    const std::uint64_t index = stored != nullptr ? stored->modify_index() : 0;
    if (change.has_check_index() && change.check_index() != index)
        return fail(Errc::conflict, "the variable has modify index " + std::to_string(index));
    const bool is_locked_by_another = stored != nullptr && stored->has_lock() &&
                                      stored->lock().id() != change.variable().lock().id();
    if (is_locked_by_another && change.operation() != Change::REKEY)
        return fail(Errc::conflict, "somebody else holds the variable's lock");
    // A holder whose lock has expired must not overwrite what a later holder has written.
    if (change.operation() == Change::SET && !change.variable().lock().id().empty() &&
        (stored == nullptr || !stored->has_lock()))
        return fail(Errc::conflict, "the writer's lock has ended");
    return {};
}

// An operator may have removed the root key since the items were encrypted.
Result<void> check_key(const Tables& tables, const schema::Variable& variable) {
    if (tables.of<RootKeys>().contains(to_uuid(variable.key_id()))) return {};
    return fail(Errc::overloaded, "the root key that sealed the variable is gone; write it again");
}

Result<void> set(Context& context, const Change& change, const schema::Variable* stored) {
    auto row = std::make_shared<schema::Variable>(change.variable());
    if (!find_namespace(context.tables(), row->namespace_())) {
        return fail(Errc::invalid_argument, "namespace " + quoted(row->namespace_()) +
                                                " does not exist; make it with `namespace apply`");
    }
    // Acquiring a lock without items keeps the stored items.
    if (change.operation() != Change::ACQUIRE || !row->key_id().empty()) {
        if (auto known = check_key(context.tables(), *row); !known) return known;
    } else if (stored != nullptr) {
        row->set_sealed(stored->sealed());
        row->set_key_id(stored->key_id());
    }
    if (change.operation() == Change::SET) {
        row->clear_lock();
        if (stored != nullptr && stored->has_lock()) *row->mutable_lock() = stored->lock();
    }
    if (auto within = check_storage_quota(context.tables(), stored, *row); !within) return within;
    row->set_create_index(stored != nullptr ? stored->create_index() : context.index());
    row->set_create_time(stored != nullptr ? stored->create_time() : context.wall_ns);
    row->set_modify_index(context.index());
    row->set_modify_time(context.wall_ns);
    context.write.put<Variables>(std::move(row));
    return {};
}

Result<void> release(Context& context, const schema::Variable* stored) {
    if (stored == nullptr) return fail(Errc::not_found, "variable doesn't exist");
    if (!stored->has_lock()) return fail(Errc::conflict, "variable doesn't hold a lock");
    schema::Variable row = *stored;
    row.clear_lock();
    context.put<Variables>(std::move(row));
    return {};
}

// Re-encryption keeps the modify index, so that it does not make check-and-set writes fail.
Result<void> rekey(Context& context, const Change& change, const schema::Variable* stored) {
    if (stored == nullptr) return fail(Errc::conflict, "the variable is gone");
    if (auto known = check_key(context.tables(), change.variable()); !known) return known;
    auto row = std::make_shared<schema::Variable>(*stored);
    row->set_sealed(change.variable().sealed());
    row->set_key_id(change.variable().key_id());
    context.write.put<Variables>(std::move(row));
    return {};
}

}  // namespace

Result<void> apply_body(Context& context, const schema::VariableChange& body) {
    const Variables::Key key = Variables::key(body.variable());
    const auto stored = context.find<Variables>(key);
    if (auto won = check_race(body, stored.get()); !won) return won;
    switch (body.operation()) {
        case Change::SET:
        case Change::ACQUIRE:
            return set(context, body, stored.get());
        case Change::REMOVE:
            context.write.erase<Variables>(key);
            return {};
        case Change::RELEASE:
            return release(context, stored.get());
        case Change::REKEY:
            return rekey(context, body, stored.get());
        default:
            return fail(Errc::invalid_argument, "this operation on a variable changes nothing");
    }
}

std::span<const Applier> variable_appliers() {
    static constexpr std::array table{
        applier<&schema::Entry::change_variable>(schema::Entry::kChangeVariable),
        applier<&schema::Entry::change_root_key>(schema::Entry::kChangeRootKey),
    };
    return table;
}

}  // namespace drover::state
