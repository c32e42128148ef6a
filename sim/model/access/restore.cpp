#include "sim/model/access/restore.hpp"

#include <algorithm>

#include "engine/base/quoted.hpp"
#include "engine/schema/entry.pb.h"

namespace drover::sim::model::access {
namespace {

// These tables say what machines hold now. The checks `volumes` and `alone` judge them.
constexpr std::string_view tables_of_holders =
    "csi_attachments csi_nodes csi_operations unconfirmed_nodes";

constexpr std::string_view tables_of_jobs =
    "jobs job_versions job_summaries job_submissions deployments evaluations allocations "
    "allocation_jobs periodic_launches scaling_events services volume_claims moves";

// New servers may have a shorter log than those that saved the snapshot.
void limit_indexes(Message& message, std::uint64_t limit) {
    const google::protobuf::Reflection& reflection = *message.GetReflection();
    std::vector<const google::protobuf::FieldDescriptor*> fields;
    reflection.ListFields(message, &fields);
    for (const auto* const field : fields) {
        if (field->name().ends_with("_index") && field->type() == field->TYPE_UINT64) {
            reflection.SetUInt64(&message, field,
                                 std::min(reflection.GetUInt64(message, field), limit));
        } else if (field->message_type() != nullptr && !field->is_repeated()) {
            limit_indexes(*reflection.MutableMessage(&message, field), limit);
        } else if (field->message_type() != nullptr) {
            for (int i = 0; i < reflection.FieldSize(message, field); ++i)
                limit_indexes(*reflection.MutableRepeatedMessage(&message, field, i), limit);
        }
    }
}

// A job's rows may get lower indexes than the limit, because their order must fit below it.
bool is_kept_older(std::string_view table, const Message& found, const Message& expected,
                   std::string_view ignored) {
    const std::unique_ptr<Message> copy{found.New()};
    copy->CopyFrom(found);
    for (const char* const name :
         {"create_index", "job_create_index", "job_modify_index", "job_spec_modify_index"}) {
        const auto* const field = found.GetDescriptor()->FindFieldByName(name);
        const auto& reflection = *found.GetReflection();
        if (field != nullptr && reflection.GetUInt64(found, field) != 0 &&
            reflection.GetUInt64(found, field) < reflection.GetUInt64(expected, field))
            reflection.SetUInt64(copy.get(), field, reflection.GetUInt64(expected, field));
    }
    // "Purged jobs with one ID may get higher versions."
    const bool is_job = table == "allocation_jobs";
    const auto* const version =
        found.GetDescriptor()->FindFieldByName(is_job ? "version" : "job_version");
    if ((is_job || table == "allocations") &&
        number_in(found, is_job ? "create_index" : "job_create_index") == 1 &&
        number_in(found, version->name()) > number_in(expected, version->name()))
        found.GetReflection()->SetUInt64(copy.get(), version, number_in(expected, version->name()));
    return has_word(tables_of_jobs, table) && are_equal(*copy, expected, ignored);
}

// A later CSI volume stays while it is attached, and so does its namespace.
bool outlives_restore(const Store& before, std::string_view table, const Row& row) {
    return table == "region" ||
           std::ranges::any_of(before.rows("csi_attachments"), [&](const Row& use) {
               if (table == "namespaces") return use.space == row.id;
               return table == "csi_volumes" && use.space == row.space &&
                      text_in(*use.body, "volume_id") == row.id;
           });
}

// The same storage under the same ID counts as a later volume too.
bool is_registered_anew(const Message& saved, const Message& current) {
    const auto is_same = [&](const char* field) {
        return text_in(saved, field) == text_in(current, field);
    };
    return !is_same("uid") && is_same("plugin_id") && is_same("external_id");
}

// So does the key of its secrets, until they are encrypted anew. The newest one comes first.
void keep_key_of_volume(const Restore& restore, Row row, std::vector<Row>& rows) {
    const auto key = std::make_shared<schema::RootKey>();
    key->CopyFrom(*row.body);
    const auto needs_key = [&](const Row& volume) {
        return volume.body->SerializeAsString().contains(key->id());
    };
    if (restore.saved.find("root_keys", row.id, row.space) != nullptr ||
        std::ranges::none_of(restore.after.rows("csi_volumes"), needs_key))
        return;
    key->set_state(rows.empty() ? "active" : "rekeying");
    key->set_modify_index(restore.after.index());
    row.body = key;
    rows.push_back(std::move(row));
}

std::vector<Row> rows_after(const Restore& restore, std::string_view table) {
    if (table == "servers") return restore.before.rows(table);
    if (table == "restoration_pieces") return {};
    std::vector<Row> rows = restore.saved.rows(table);
    std::vector<Row> current = restore.before.rows(table);
    std::ranges::reverse(current);
    for (const Row& row : current) {
        const Message* const saved = restore.saved.find(table, row.id, row.space);
        const bool replaces =
            table == "csi_volumes" && saved != nullptr && is_registered_anew(*saved, *row.body);
        if (outlives_restore(restore.before, table, row) && (saved == nullptr || replaces)) {
            if (replaces)
                std::erase_if(rows, [&](const Row& one) { return one.key() == row.key(); });
            rows.push_back(row);
        }
        if (table == "root_keys") keep_key_of_volume(restore, row, rows);
    }
    return rows;
}

// The rows of some tables have no name, such as the one row of the settings.
std::string row_text(const std::string& key, const Message& row) {
    if (!key.empty() && !key.ends_with('.')) return drover::quoted(key);
    const std::string words = in_words(row);
    return words.empty() ? "its row" : "the row with " + words;
}

}  // namespace

std::string restore_fault(const Restore& restore, std::string_view table) {
    if (has_word(tables_of_holders, table)) return {};
    // The rows of these tables may count as written by the restore, so that watchers see them.
    const std::string_view ignored = has_word("allocations csi_volumes namespaces region", table)
                                         ? "modify_index alloc_modify_index"
                                         : "";
    std::multimap<std::string, const Message*> unmatched;
    for (const Row& row : restore.after.rows(table)) unmatched.emplace(row.key(), row.body.get());
    for (const Row& row : rows_after(restore, table)) {
        const std::unique_ptr<Message> expected{row.body->New()};
        expected->CopyFrom(*row.body);
        limit_indexes(*expected, restore.after.index());
        const auto [first, end] = unmatched.equal_range(row.key());
        const auto found = std::find_if(first, end, [&](const auto& one) {
            return are_equal(*one.second, *expected, ignored) ||
                   is_kept_older(table, *one.second, *expected, ignored);
        });
        if (found == end)
            return (first == end ? "has lost " : "has changed ") + row_text(row.key(), *row.body);
        unmatched.erase(found);
    }
    if (unmatched.empty()) return {};
    return "has kept " + row_text(unmatched.begin()->first, *unmatched.begin()->second);
}

}  // namespace drover::sim::model::access
