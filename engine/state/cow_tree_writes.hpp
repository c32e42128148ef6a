// The algorithms that change a CowTree. They are slow to compile, so tree_instances.cpp compiles
// them once for all trees of the state. Include this header only for a tree of another type.
#pragma once

#include "engine/state/cow_tree.hpp"

namespace drover::state {

template <class Key, class Row>
auto CowTree<Key, Row>::own(NodePtr& node) -> Node& {
    if (node->epoch != epoch_) {
        auto copy = std::make_shared<Node>();
        copy->epoch = epoch_;
        copy->keys.share(node->keys);
        copy_roomy(node->rows, copy->rows);
        copy_roomy(node->children, copy->children);
        node = std::move(copy);
    }
    // Every node is made as a mutable one; const is the promise to the trees that share it, and
    // this one is shared with nobody.
    return const_cast<Node&>(*node);
}

template <class Key, class Row>
std::optional<Row> CowTree<Key, Row>::put(const Key& key, Row row) {
    ENSURE(!frozen_);
    if (!root_) {
        auto leaf = std::make_shared<Node>();
        leaf->epoch = epoch_;
        leaf->insert_key(0, key);
        leaf->rows.push_back(std::move(row));
        root_ = std::move(leaf);
        size_ = 1;
        return std::nullopt;
    }
    NodePtr overflow;
    std::optional<Row> before = put_in(root_, key, row, overflow);
    if (overflow) {
        auto top = std::make_shared<Node>();
        top->epoch = epoch_;
        top->insert_key(0, root_->keys.front());
        top->insert_key(1, overflow->keys.front());
        top->children = {root_, overflow};
        root_ = std::move(top);
    }
    if (!before) ++size_;
    return before;
}

template <class Key, class Row>
std::optional<Row> CowTree<Key, Row>::put_in(NodePtr& at, const Key& key, Row& row,
                                             NodePtr& overflow) {
    Node& node = own(at);
    if (!node.is_leaf()) {
        std::size_t slot = child_slot(node, key);
        if (slot == 0 && key < node.keys[0]) node.edit_keys([&](auto& all) { all[0] = key; });
        NodePtr split;
        std::optional<Row> before = put_in(node.children[slot], key, row, split);
        if (split) {
            auto where = static_cast<std::ptrdiff_t>(slot) + 1;
            node.insert_key(where, split->keys.front());
            node.children.insert(node.children.begin() + where, std::move(split));
            split_if_full(node, slot + 1, overflow);
        }
        return before;
    }
    const Key* const found = node.keys.back() < key
                                 ? node.keys.end()
                                 : std::lower_bound(node.keys.begin(), node.keys.end(), key);
    auto slot = found - node.keys.begin();
    if (found != node.keys.end() && *found == key) {
        return std::exchange(node.rows[static_cast<std::size_t>(slot)], std::move(row));
    }
    node.rows.reserve(roomy(node.rows.size()));
    node.insert_key(slot, key);
    node.rows.insert(node.rows.begin() + slot, std::move(row));
    split_if_full(node, static_cast<std::size_t>(slot), overflow);
    return std::nullopt;
}

// An insert at the right edge leaves the left half full: keys are ordered by time, and a split in
// the middle would leave every node half empty for good.
template <class Key, class Row>
void CowTree<Key, Row>::split_if_full(Node& node, std::size_t inserted_at, NodePtr& overflow) {
    if (node.keys.size() <= capacity) return;
    bool at_edge = inserted_at + 1 == node.keys.size();
    auto cut = static_cast<std::ptrdiff_t>(at_edge ? node.keys.size() - 1 : node.keys.size() / 2);
    auto right = std::make_shared<Node>();
    right->epoch = epoch_;
    auto take = [cut](auto& from, auto& into) {
        if (from.empty()) return;
        into.reserve(roomy(from.size() - static_cast<std::size_t>(cut)));
        into.assign(std::make_move_iterator(from.begin() + cut),
                    std::make_move_iterator(from.end()));
        from.erase(from.begin() + cut, from.end());
    };
    node.edit_keys([&](auto& from) { right->keys.edit(0, [&](auto& into) { take(from, into); }); });
    take(node.rows, right->rows);
    take(node.children, right->children);
    overflow = std::move(right);
}

template <class Key, class Row>
std::optional<Row> CowTree<Key, Row>::erase(const Key& key) {
    ENSURE(!frozen_);
    if (!contains(key)) return std::nullopt;  // nothing is copied for a key that is not there
    std::optional<Row> before = erase_in(root_, key);
    --size_;
    while (!root_->is_leaf() && root_->children.size() == 1) root_ = NodePtr{root_->children[0]};
    if (root_->keys.empty()) root_.reset();
    return before;
}

template <class Key, class Row>
std::optional<Row> CowTree<Key, Row>::erase_in(NodePtr& at, const Key& key) {
    Node& node = own(at);
    if (!node.is_leaf()) {
        std::size_t slot = child_slot(node, key);
        std::optional<Row> before = erase_in(node.children[slot], key);
        heal_child(node, slot);
        return before;
    }
    auto found = std::lower_bound(node.keys.begin(), node.keys.end(), key);
    auto slot = found - node.keys.begin();
    Row before = std::move(node.rows[static_cast<std::size_t>(slot)]);
    node.erase_key(slot);
    node.rows.erase(node.rows.begin() + slot);
    return before;
}

// Drops an empty child; merges a small one into a neighbour where both fit into one node.
template <class Key, class Row>
void CowTree<Key, Row>::heal_child(Node& parent, std::size_t slot) {
    auto remove = [&parent](std::size_t gone) {
        auto where = static_cast<std::ptrdiff_t>(gone);
        parent.erase_key(where);
        parent.children.erase(parent.children.begin() + where);
    };
    if (parent.children[slot]->keys.empty()) {
        // A last child stays, empty: the caller above sees a parent without content and drops it.
        if (parent.children.size() > 1)
            remove(slot);
        else
            parent.erase_key(0);
        return;
    }
    if (parent.children[slot]->keys.size() >= merge_below || parent.children.size() == 1) return;
    std::size_t left = slot + 1 < parent.children.size() ? slot : slot - 1;
    const NodePtr right_node = parent.children[left + 1];
    if (parent.children[left]->keys.size() + right_node->keys.size() > capacity) return;
    Node& into = own(parent.children[left]);
    into.edit_keys([&](auto& all) {
        all.insert(all.end(), right_node->keys.begin(), right_node->keys.end());
    });
    into.rows.insert(into.rows.end(), right_node->rows.begin(), right_node->rows.end());
    into.children.insert(into.children.end(), right_node->children.begin(),
                         right_node->children.end());
    remove(left + 1);
}

}  // namespace drover::state
