// The keys of one node of a CowTree. A copy shares them until it inserts or removes one, which most
// copies never do: a write replaces only a child or a row in all nodes of its path but the last.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

namespace drover::state {

template <class Key>
class SharedKeys {
public:
    SharedKeys() = default;
    SharedKeys(const SharedKeys&) = delete;
    SharedKeys& operator=(const SharedKeys&) = delete;
    ~SharedKeys() = default;

    // `other` must never be edited again.
    void share(const SharedKeys& other) {
        stored_ = other.stored_;
        first_ = other.first_;
        size_ = other.size_;
    }
    // Calls change(std::vector<Key>&), which has room for at least `capacity` keys.
    void edit(std::size_t capacity, const auto& change) {
        if (!is_own_) {
            auto copy = std::make_shared<std::vector<Key>>();
            copy->reserve(capacity);
            copy->assign(begin(), end());
            stored_ = std::move(copy);
            is_own_ = true;
        }
        stored_->reserve(capacity);
        change(*stored_);
        first_ = stored_->data();
        size_ = static_cast<std::uint32_t>(stored_->size());
    }

    [[nodiscard]] const Key* begin() const { return first_; }
    [[nodiscard]] const Key* end() const { return first_ + size_; }
    [[nodiscard]] std::size_t size() const { return size_; }
    [[nodiscard]] bool empty() const { return size_ == 0; }
    [[nodiscard]] const Key& operator[](std::size_t slot) const { return first_[slot]; }
    [[nodiscard]] const Key& front() const { return *first_; }
    [[nodiscard]] const Key& back() const { return first_[size_ - 1]; }

private:
    // A lookup reads only these two, which saves it a pointer's cache miss.
    const Key* first_{};
    std::uint32_t size_{};
    bool is_own_{};
    std::shared_ptr<std::vector<Key>> stored_;
};

}  // namespace drover::state
