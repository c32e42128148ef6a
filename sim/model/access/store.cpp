#include "sim/model/access/store.hpp"

#include <algorithm>

namespace drover::sim::model::access {
namespace {

template <class Object>
void add_built_in(std::vector<Row>& rows, const std::string& name) {
    const auto position = std::ranges::lower_bound(rows, name, {}, &Row::id);
    if (position != rows.end() && position->id == name) return;
    auto object = std::make_shared<Object>();
    object->set_name(name);
    object->set_create_index(1);
    object->set_modify_index(1);
    rows.insert(position, Row{"", name, std::move(object)});
}

// Most objects are in the next store too, and reflection is slow to find their names.
const Row& row_of(const std::shared_ptr<const Message>& object) {
    constexpr std::size_t cached_max = 512;
    thread_local std::map<const Message*, Row> cache;
    if (cache.size() > cached_max) cache.clear();
    Row& row = cache[object.get()];
    if (!row.body) row = {space_of(*object), id_of(*object), object};
    return row;
}

}  // namespace

const std::vector<Row>& Store::rows(std::string_view table) const {
    if (const auto found = loaded_.find(table); found != loaded_.end()) return found->second;
    std::vector<Row>& rows = loaded_[std::string{table}];
    const Objects objects = loader_(table);
    rows.reserve(objects.size());
    for (const auto& object : objects) rows.push_back(row_of(object));
    if (table == "namespaces") add_built_in<schema::Namespace>(rows, "default");
    if (table == "node_pools") {
        add_built_in<schema::NodePool>(rows, "all");
        add_built_in<schema::NodePool>(rows, "default");
    }
    return rows;
}

std::map<std::uint64_t, const schema::Job*> Store::versions(std::string_view job,
                                                            std::string_view space) const {
    std::map<std::uint64_t, const schema::Job*> found;
    for (const Row& row : rows("job_versions")) {
        if (row.id == job && row.space == space)
            found[row.as<schema::Job>().version()] = &row.as<schema::Job>();
    }
    return found;
}

}  // namespace drover::sim::model::access
