#include "engine/views/delta.hpp"

#include <algorithm>
#include <map>

namespace drover::views {
namespace {

// A reference to fewer bytes than these is longer than the bytes themselves.
constexpr std::size_t copied_bytes_min = 12;

void append_item(std::string& list, std::string_view item) {
    list.append(list.empty() ? "" : ",").append(item);
}

// Builds the new array from runs [start, count] of the old one, and from new items.
std::string splice(const std::vector<std::string>& before, const std::vector<std::string>& after) {
    std::map<std::string_view, std::size_t> positions;
    for (std::size_t i = 0; i < before.size(); ++i) {
        if (before[i].size() >= copied_bytes_min) positions.emplace(before[i], i);
    }
    std::string steps;
    for (std::size_t i = 0; i < after.size();) {
        const auto moved = positions.find(after[i]);
        const std::size_t start = moved == positions.end() ? i : moved->second;
        std::size_t count = 0, bytes = 0;
        while (start + count < before.size() && i + count < after.size() &&
               before[start + count] == after[i + count])
            bytes += after[i + count++].size() + 1;
        if (bytes < copied_bytes_min) {
            append_item(steps, after[i++]);
        } else {
            append_item(steps, '[' + std::to_string(start) + ',' + std::to_string(count) + ']');
            i += count;
        }
    }
    return '[' + steps + ']';
}

}  // namespace

Document::Document(const schema::JsonValue::Object& object) {
    for (const auto& [name, value] : object) {
        Member& member = members_.emplace_back();
        member.name = schema::print_json(name);
        // A nested array would look like a run.
        member.is_array =
            value.array() != nullptr && std::ranges::none_of(*value.array(), [](const auto& item) {
                return item.array() != nullptr;
            });
        if (member.is_array) {
            for (const auto& item : *value.array())
                member.items.push_back(schema::print_json(item));
        } else {
            member.items.push_back(schema::print_json(value));
        }
    }
}

std::string Document::delta_from(const Document* before) const {
    static const Document empty{schema::JsonValue::Object{}};
    const std::vector<Member>& old_members = (before != nullptr ? *before : empty).members_;
    std::string set, spliced;
    for (const Member& member : members_) {
        const auto old = std::ranges::find(old_members, member.name, &Member::name);
        const bool has_old = old != old_members.end() && old->is_array == member.is_array;
        if (has_old && old->items == member.items) continue;
        if (has_old && member.is_array) {
            append_item(spliced, member.name + ':' + splice(old->items, member.items));
        } else {
            append_item(set,
                        member.name + ':' +
                            (member.is_array ? splice({}, member.items) : member.items.front()));
        }
    }
    if (set.empty() && spliced.empty()) return {};
    return R"("Set":{)" + set + R"(},"Splice":{)" + spliced + '}';
}

}  // namespace drover::views
