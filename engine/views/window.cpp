#include "engine/views/window.hpp"

#include <algorithm>
#include <span>

#include "engine/base/quoted.hpp"
#include "engine/base/strings.hpp"
#include "engine/schema/json.hpp"
#include "engine/schema/json/field_plan.hpp"
#include "engine/state/query/filter.hpp"
#include "engine/views/causes/words.hpp"

namespace drover::views {
namespace {

constexpr std::size_t default_limit = 50;
constexpr std::size_t search_words_max = 16;
constexpr std::size_t id_prefix_min = 4;
constexpr std::size_t cost_of_built_row = 50;

struct Ranked {
    SortKey key;
    std::size_t position;
    friend auto operator<=>(const Ranked&, const Ranked&) = default;
};

tl::unexpected<Error> not_one_of(std::string_view parameter, std::string_view value,
                                 const std::string& choices) {
    return fail(Errc::invalid_argument,
                std::string{parameter} + " is " + quoted(value) +
                    (choices.empty() ? ", but this view has none; leave it out"
                                     : "; use one of " + choices));
}

bool contains_word(std::string_view text, std::string_view word) {
    const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c; };
    return std::search(text.begin(), text.end(), word.begin(), word.end(),
                       [&](char a, char b) { return lower(a) == lower(b); }) != text.end();
}

class WindowQuery {
public:
    WindowQuery(Context& context, const WindowSource& source)
        : context_{context}, source_{source} {}

    [[nodiscard]] Result<void> parse() {
        if (words_.size() > search_words_max)
            return fail(Errc::invalid_argument, "search has more than 16 words; use fewer");
        for (const std::string_view name : states_) {
            if (std::ranges::count(source_.states, name) == 0)
                return not_one_of("state", name, listed(source_.states));
        }
        const auto& plan = schema::plan_of(*source_.row->GetDescriptor()).fields;
        for (const std::string_view name : fields_) {
            if (std::ranges::count(plan, name, &schema::FieldPlan::json_name) == 0)
                return not_one_of("fields", name, listed(plan, &schema::FieldPlan::json_name));
        }
        if (!query_.filter().empty()) {
            auto filter = state::Filter::parse(query_.filter(), *source_.row->GetDescriptor(),
                                               context_.budget);
            if (!filter) return tl::unexpected{filter.error()};
            filter_ = std::move(*filter);
        }
        return parse_order(query_.order().empty() ? source_.default_order : query_.order());
    }

    [[nodiscard]] Json run() {
        if (!context_.charge(source_.size *
                             (1 + words_.size() + (filter_ ? cost_of_built_row : 0))))
            return {};
        std::vector<std::int64_t> counts(source_.states.size());
        std::vector<Ranked> matches;
        matches.reserve(source_.size);
        for (std::size_t position = 0; position < source_.size; ++position) {
            if (source_.prefetch) source_.prefetch(position);
            if (!is_match(position)) continue;
            SortKey key;
            if (source_.state) {
                const std::string_view state = source_.state(position);
                key.number = std::ranges::find(source_.states, state) - source_.states.begin();
                if (key.number < std::ssize(counts)) ++counts[static_cast<std::size_t>(key.number)];
                if (!states_.empty() && std::ranges::count(states_, state) == 0) continue;
            }
            matches.push_back({order_ != nullptr ? order_->key(position) : key, position});
        }
        Json::Array rows;
        for (const Ranked& one : sorted_slice(matches)) rows.push_back(row_json(one.position));
        Json::Object by_state;
        for (std::size_t i = 0; i < counts.size(); ++i) {
            if (counts[i] != 0) by_state.emplace_back(source_.states[i], counts[i]);
        }
        return Json::Object{{"Total", std::uint64_t{matches.size()}},
                            {"Offset", std::uint64_t{query_.offset()}},
                            {"Counts", std::move(by_state)},
                            {"Rows", std::move(rows)}};
    }

private:
    [[nodiscard]] Result<void> parse_order(std::string_view order) {
        is_descending_ = order.starts_with('-');
        if (is_descending_) order.remove_prefix(1);
        if (order == "State" && source_.state) return {};
        const auto column = std::ranges::find(source_.columns, order, &WindowSource::Column::name);
        if (column == source_.columns.end())
            return not_one_of("order", order,
                              listed(source_.columns, &WindowSource::Column::name) +
                                  (source_.state ? ", State" : ""));
        order_ = &*column;
        return {};
    }

    [[nodiscard]] bool has_word(std::size_t position, std::string_view word) const {
        if (std::ranges::any_of(source_.searched, [&](const auto& text) {
                return contains_word(text(position), word);
            }))
            return true;
        const bool may_be_id =
            word.size() >= id_prefix_min &&
            word.find_first_not_of("0123456789abcdef-") == std::string_view::npos;
        return may_be_id && source_.id(position).starts_with(word);
    }

    [[nodiscard]] bool is_match(std::size_t position) const {
        if (!query_.id().empty() && source_.id(position) != query_.id()) return false;
        if (!std::ranges::all_of(words_, [&](auto word) { return has_word(position, word); }))
            return false;
        if (!filter_) return true;
        if (!context_.budget.begin_row()) return false;
        source_.fill_row(position);
        return filter_->matches(*source_.row);
    }

    [[nodiscard]] std::span<Ranked> sorted_slice(std::vector<Ranked>& all) const {
        const auto precedes = [this](const Ranked& a, const Ranked& b) {
            return is_descending_ ? b < a : a < b;
        };
        const std::size_t offset = std::min<std::size_t>(query_.offset(), all.size());
        const std::size_t limit = query_.has_limit() ? query_.limit() : default_limit;
        const std::span whole{all};
        const std::span slice = whole.subspan(offset, std::min(limit, all.size() - offset));
        if (offset != 0) std::nth_element(whole.begin(), slice.begin(), whole.end(), precedes);
        std::nth_element(slice.begin(), slice.end(), whole.end(), precedes);
        std::sort(slice.begin(), slice.end(), precedes);
        return slice;
    }

    [[nodiscard]] Json row_json(std::size_t position) const {
        source_.fill_row(position);
        Json json = schema::to_json_value(*source_.row);
        if (!fields_.empty())
            std::erase_if(*json.object(), [this](const auto& member) {
                return std::ranges::count(fields_, member.first) == 0;
            });
        return json;
    }

    Context& context_;
    const WindowSource& source_;
    const schema::ViewQuery& query_ = context_.query;
    const std::vector<std::string_view> words_ = split(query_.search(), ' ', EmptyParts::skip);
    const std::vector<std::string_view> states_ = split(query_.state(), ',', EmptyParts::skip);
    const std::vector<std::string_view> fields_ = split(query_.fields(), ',', EmptyParts::skip);
    std::optional<state::Filter> filter_;
    const WindowSource::Column* order_ = nullptr;  // null orders by state
    bool is_descending_ = false;
};

}  // namespace

Result<Json> answer_window(Context& context, const WindowSource& source) {
    WindowQuery query{context, source};
    return query.parse().map([&query] { return query.run(); });
}

}  // namespace drover::views
