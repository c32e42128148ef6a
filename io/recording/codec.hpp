// A compact binary encoding of the engines' plain structs. Numbers are varints, and the members of
// a struct follow each other without tags.
#pragma once

#include <google/protobuf/message.h>

#include <boost/pfr/core.hpp>
#include <variant>

#include "engine/base/uuid.hpp"
#include "engine/client/records/shared_job.hpp"
#include "engine/schema/wire/decoding.hpp"
#include "engine/server/boundary.hpp"
#include "engine/storage/bytes.hpp"

namespace drover::io::recording {

template <class Type, template <class...> class Template>
inline constexpr bool is_a = false;
template <template <class...> class Template, class... Arguments>
inline constexpr bool is_a<Template<Arguments...>, Template> = true;

class Encoder {
public:
    explicit Encoder(std::string& out) : out_{out} {}

    template <class... Types>
    void operator()(const Types&... values) {
        (put(values), ...);
    }

private:
    void put_number(std::uint64_t number) {
        for (; number >= 0x80; number >>= 7) out_.push_back(static_cast<char>(number | 0x80));
        out_.push_back(static_cast<char>(number));
    }
    void put(std::string_view bytes) {
        put_number(bytes.size());
        out_.append(bytes);
    }
    void put(const std::string& bytes) { put(std::string_view{bytes}); }
    void put(const raft::Payload& payload) { put(payload.view()); }
    void put(const Uuid& id) { put(id.raw()); }
    // These three occur only in effects, which are hashed and never decoded.
    void put(const state::StateView& view) { (*this)(view.applied_index(), view.digest()); }
    void put(const client::SharedJob& job) { put(job.name()); }
    void put(const server::AnswerQuery& query) {
        (*this)(query.ticket, query.view, query.request, query.last_contact, query.known_leader,
                query.file, query.caller != nullptr, query.events != nullptr);
    }

    template <class Type>
    void put(const Type& value) {
        if constexpr (std::is_integral_v<Type> || std::is_enum_v<Type>) {
            put_number(static_cast<std::uint64_t>(value));
        } else if constexpr (is_a<Type, Strong>) {
            put(value.value());
        } else if constexpr (is_a<Type, std::chrono::duration>) {
            put(value.count());
        } else if constexpr (is_a<Type, std::chrono::time_point>) {
            put(value.time_since_epoch());
        } else if constexpr (is_a<Type, std::optional> || is_a<Type, std::shared_ptr>) {
            put_number(value ? 1 : 0);
            if (value) put(*value);
        } else if constexpr (is_a<Type, std::variant>) {
            put_number(value.index());
            std::visit(*this, value);
        } else if constexpr (is_a<Type, std::pair>) {
            (*this)(value.first, value.second);
        } else if constexpr (std::is_base_of_v<google::protobuf::Message, Type>) {
            put_message(value);
        } else if constexpr (std::ranges::range<Type>) {
            put_number(value.size());
            for (const auto& item : value) put(item);
        } else if constexpr (!std::is_function_v<std::remove_pointer_t<Type>>) {
            boost::pfr::for_each_field(value, [this](const auto& field) { this->put(field); });
        }
    }

    void put_message(const google::protobuf::Message& message) {
        const std::size_t size = message.ByteSizeLong();
        put_number(size);
        out_.resize(out_.size() + size);
        message.SerializeWithCachedSizesToArray(
            reinterpret_cast<std::uint8_t*>(out_.data() + out_.size() - size));
    }

    std::string& out_;
};

class Decoder {
public:
    explicit Decoder(std::string_view bytes) : in_{bytes} {}

    template <class... Types>
    void operator()(Types&... values) {
        (take(values), ...);
    }
    // All bytes were read, and they were well-formed.
    [[nodiscard]] bool is_complete() const { return in_.complete(); }

private:
    void give_up() { (void)in_.take(UINT64_MAX); }
    std::uint64_t number() {
        std::uint64_t value = 0;
        for (int shift = 0; shift < 64; shift += 7) {
            const std::uint64_t byte = in_.u8();
            value |= (byte & 0x7f) << shift;
            if (byte < 0x80) break;
        }
        return value;
    }
    template <class Type>
    Type next() {
        Type value{};
        take(value);
        return value;
    }

    void take(std::string& bytes) { bytes = in_.take(number()); }
    void take(raft::Payload& to) { to = std::make_shared<const std::string>(next<std::string>()); }
    void take(Uuid& id) { id = state::to_uuid(in_.take(number())); }
    template <class... Types>
    void take(std::variant<Types...>& value) {
        std::uint64_t index = number();
        if (!((index-- == 0 && (take(value.template emplace<Types>()), true)) || ...)) give_up();
    }

    template <class Type>
    void take(Type& value) {
        if constexpr (std::is_integral_v<Type> || std::is_enum_v<Type>) {
            value = static_cast<Type>(number());
        } else if constexpr (is_a<Type, Strong>) {
            value = Type{next<decltype(value.value())>()};
        } else if constexpr (is_a<Type, std::chrono::duration>) {
            value = Type{next<typename Type::rep>()};
        } else if constexpr (is_a<Type, std::chrono::time_point>) {
            value = Type{next<typename Type::duration>()};
        } else if constexpr (is_a<Type, std::optional>) {
            value = next<bool>() ? Type{next<typename Type::value_type>()} : Type{};
        } else if constexpr (is_a<Type, std::shared_ptr>) {
            using Element = std::remove_const_t<typename Type::element_type>;
            if (next<bool>()) value = std::make_shared<Element>(next<Element>());
        } else if constexpr (is_a<Type, std::pair>) {
            (*this)(value.first, value.second);
        } else if constexpr (std::is_base_of_v<google::protobuf::Message, Type>) {
            if (!schema::parse_repairing(in_.take(number()), value)) give_up();
        } else if constexpr (is_a<Type, std::map>) {
            take_items<std::pair<typename Type::key_type, typename Type::mapped_type>>(value);
        } else if constexpr (std::ranges::range<Type>) {
            take_items<typename Type::value_type>(value);
        } else if constexpr (!std::is_function_v<std::remove_pointer_t<Type>>) {
            boost::pfr::for_each_field(value, [this](auto& field) { this->take(field); });
        }
    }

    template <class Item, class Container>
    void take_items(Container& items) {
        items.clear();
        for (std::uint64_t left = number(); left > 0 && !in_.failed(); --left)
            items.insert(items.end(), next<Item>());
    }

    storage::ByteReader in_;
};

}  // namespace drover::io::recording
