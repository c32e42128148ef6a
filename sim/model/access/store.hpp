// The stored objects at one index, as lists of the schema's messages.
#pragma once

#include <functional>
#include <memory>

#include "sim/model/access/messages.hpp"

namespace drover::sim::model::access {

struct Row {
    std::string space, id;
    std::shared_ptr<const Message> body;

    template <class Object>
    [[nodiscard]] const Object& as() const {
        return static_cast<const Object&>(*body);
    }
    [[nodiscard]] std::string key() const { return space.empty() ? id : space + "." + id; }
};

class Store {
public:
    using Objects = std::vector<std::shared_ptr<const Message>>;
    // Returns the objects of a table in key order. Tables are named as in a snapshot.
    using Loader = std::function<Objects(std::string_view table)>;

    Store(std::uint64_t index, Loader loader) : index_{index}, loader_{std::move(loader)} {}

    [[nodiscard]] std::uint64_t index() const { return index_; }
    // The built-in namespace and node pools are included.
    [[nodiscard]] const std::vector<Row>& rows(std::string_view table) const;
    // An empty `space` matches every namespace. Returns null if there is no such object.
    template <class Object = Message>
    [[nodiscard]] const Object* find(std::string_view table, std::string_view id,
                                     std::string_view space = "") const {
        for (const Row& row : rows(table)) {
            if (row.id == id && (space.empty() || row.space == space)) return &row.as<Object>();
        }
        return nullptr;
    }
    [[nodiscard]] bool lacks(std::string_view table, std::string_view id) const {
        return find(table, id) == nullptr;
    }
    // The keys are the version numbers.
    [[nodiscard]] std::map<std::uint64_t, const schema::Job*> versions(
        std::string_view job, std::string_view space) const;

private:
    std::uint64_t index_;
    Loader loader_;
    mutable std::map<std::string, std::vector<Row>, std::less<>> loaded_;
};

}  // namespace drover::sim::model::access
