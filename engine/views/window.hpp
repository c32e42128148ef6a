// Searches, counts, sorts and slices a list of items. Only the rows of the slice are built, and the
// time is linear in the number of items.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "engine/views/context.hpp"
#include "engine/views/prefetch.hpp"

namespace drover::views {

// A column's value. Texts are compared first, and must outlive the window.
struct SortKey {
    std::string_view text{};
    std::int64_t number{};
    friend auto operator<=>(const SortKey&, const SortKey&) = default;
};

// The items of a window, by their position. Items with equal keys keep that order.
struct WindowSource {
    struct Column {
        std::string_view name;
        std::function<SortKey(std::size_t)> key;
    };
    std::size_t size{};
    std::string_view default_order;
    std::vector<Column> columns;
    std::vector<std::function<std::string_view(std::size_t)>> searched;
    std::function<std::string(std::size_t)> id;
    std::vector<std::string_view> states;  // in the order of the column "State"
    std::function<std::string_view(std::size_t)> state;
    std::function<void(std::size_t)> prefetch;  // optional
    std::function<void(std::size_t)> fill_row;
    const google::protobuf::Message* row{};  // what fill_row writes
};

[[nodiscard]] Result<Json> answer_window(Context& context, const WindowSource& source);

// Describes a window by functions of its items.
template <class Item>
class Window {
public:
    explicit Window(std::vector<Item> items) : items_{std::move(items)} {}
    Window(const Window&) = delete;
    Window& operator=(const Window&) = delete;

    Window& id(auto get) {
        source_.id = at(get);
        return *this;
    }
    // The ID is given as the raw bytes of a UUID.
    Window& uuid(auto get) {
        return id(
            [get](const Item& item) { return state::to_uuid(std::invoke(get, item)).text(); });
    }
    Window& states(std::vector<std::string_view> names, auto get) {
        source_.states = std::move(names);
        source_.state = at(get);
        return *this;
    }
    Window& search(auto get) {
        source_.searched.emplace_back(at(get));
        return *this;
    }
    Window& column(std::string_view name, auto get) {
        source_.columns.push_back({name, at(get)});
        return *this;
    }
    // Adds a column that is also searched.
    Window& text(std::string_view name, auto get) {
        return search(get).column(
            name, [get](const Item& item) { return SortKey{std::invoke(get, item)}; });
    }
    Window& number(std::string_view name, auto get) {
        return column(name, [get](const Item& item) {
            return SortKey{{}, static_cast<std::int64_t>(std::invoke(get, item))};
        });
    }

    // `make_row` returns an item's message.
    [[nodiscard]] Result<Json> answer(Context& context, std::string_view default_order,
                                      auto make_row) {
        std::invoke_result_t<decltype(make_row), const Item&> row;
        WindowSource source = std::move(source_);
        source.size = items_.size();
        source.default_order = default_order;
        source.fill_row = [&](std::size_t position) { row = make_row(items_[position]); };
        source.row = &row;
        if constexpr (std::is_pointer_v<Item>)
            source.prefetch = [this](std::size_t position) { prefetch_ahead(items_, position); };
        return answer_window(context, source);
    }

private:
    [[nodiscard]] auto at(auto get) const {
        return [this, get](std::size_t position) -> decltype(auto) {
            return std::invoke(get, items_[position]);
        };
    }

    std::vector<Item> items_;
    WindowSource source_;
};

}  // namespace drover::views
