// The algorithms that read a CowTree; included by cow_tree.hpp alone.
#pragma once

#include "engine/state/cow_tree.hpp"

namespace drover::state {

// ---- positions

template <class Key, class Row>
void CowTree<Key, Row>::Cursor::descend_first(const Node* node) {
    while (!node->is_leaf()) {
        push(node, 0);
        node = node->children.front().get();
    }
    push(node, 0);
}

template <class Key, class Row>
void CowTree<Key, Row>::Cursor::descend_last(const Node* node) {
    while (!node->is_leaf()) {
        push(node, node->children.size() - 1);
        node = node->children.back().get();
    }
    push(node, node->rows.size() - 1);
}

template <class Key, class Row>
void CowTree<Key, Row>::Cursor::next() {
    ENSURE(depth_ > 0);
    if (++path_[depth_ - 1].slot < leaf().rows.size()) return;
    --depth_;
    while (depth_ > 0) {
        Step& step = path_[depth_ - 1];
        if (++step.slot < step.node->children.size()) {
            descend_first(step.node->children[step.slot].get());
            return;
        }
        --depth_;
    }
}

template <class Key, class Row>
void CowTree<Key, Row>::Cursor::previous() {
    if (depth_ == 0) {
        if (root_ != nullptr) descend_last(root_);
        return;
    }
    if (path_[depth_ - 1].slot-- > 0) return;
    --depth_;
    while (depth_ > 0) {
        Step& step = path_[depth_ - 1];
        if (step.slot-- > 0) {
            descend_last(step.node->children[step.slot].get());
            return;
        }
        --depth_;
    }
}

template <class Key, class Row>
auto CowTree<Key, Row>::first() const -> Cursor {
    Cursor at = end_cursor();
    if (root_) at.descend_first(root_.get());
    return at;
}

template <class Key, class Row>
auto CowTree<Key, Row>::end_cursor() const -> Cursor {
    Cursor at;
    at.root_ = root_.get();
    return at;
}

template <class Key, class Row>
auto CowTree<Key, Row>::seek(const Key& key, bool above) const -> Cursor {
    Cursor at = end_cursor();
    if (!root_) return at;
    const Node* node = root_.get();
    while (!node->is_leaf()) {
        std::size_t slot = child_slot(*node, key);
        at.push(node, slot);
        node = node->children[slot].get();
    }
    auto found = above ? std::upper_bound(node->keys.begin(), node->keys.end(), key)
                       : std::lower_bound(node->keys.begin(), node->keys.end(), key);
    auto slot = static_cast<std::size_t>(found - node->keys.begin());
    if (slot < node->rows.size()) {
        at.push(node, slot);
        return at;
    }
    at.push(node, node->rows.size() - 1);
    at.next();
    return at;
}

// ---- look-up

template <class Key, class Row>
std::size_t CowTree<Key, Row>::child_slot(const Node& node, const Key& key) {
    if (node.keys.back() < key) return node.keys.size() - 1;  // where new IDs go
    auto above = std::upper_bound(node.keys.begin(), node.keys.end(), key);
    auto slot = static_cast<std::size_t>(above - node.keys.begin());
    return slot == 0 ? 0 : slot - 1;
}

template <class Key, class Row>
const Row* CowTree<Key, Row>::find(const Key& key) const {
    const Node* node = root_.get();
    if (node == nullptr) return nullptr;
    while (!node->is_leaf()) node = node->children[child_slot(*node, key)].get();
    auto at = std::lower_bound(node->keys.begin(), node->keys.end(), key);
    if (at == node->keys.end() || *at != key) return nullptr;
    return &node->rows[static_cast<std::size_t>(at - node->keys.begin())];
}

template <class Key, class Row>
template <class Visit>
void CowTree<Key, Row>::visit_changes(const CowTree& before, const CowTree& after, Visit visit) {
    Cursor old = before.first();
    Cursor now = after.first();
    while (!old.at_end() || !now.at_end()) {
        if (now.at_end() || (!old.at_end() && old.key() < now.key())) {
            visit(old.key(), &old.row(), static_cast<const Row*>(nullptr));
            old.next();
        } else if (old.at_end() || now.key() < old.key()) {
            visit(now.key(), static_cast<const Row*>(nullptr), &now.row());
            now.next();
        } else if (&old.leaf() == &now.leaf()) {
            old.next_leaf();
            now.next_leaf();
        } else {
            visit(now.key(), &old.row(), &now.row());
            old.next();
            now.next();
        }
    }
}

// ---- the promises, checked

template <class Key, class Row>
bool CowTree<Key, Row>::well_formed() const {
    if (!root_) return size_ == 0;
    std::size_t rows = 0;
    std::size_t leaf_depth = 0;
    return node_well_formed(*root_, 1, nullptr, nullptr, rows, leaf_depth) && rows == size_;
}

template <class Key, class Row>
bool CowTree<Key, Row>::node_well_formed(const Node& node, std::size_t depth, const Key* low,
                                         const Key* high, std::size_t& rows,
                                         std::size_t& leaf_depth) const {
    if (node.epoch > epoch_ || node.keys.empty() || node.keys.size() > capacity) return false;
    for (std::size_t i = 0; i + 1 < node.keys.size(); ++i) {
        if (!(node.keys[i] < node.keys[i + 1])) return false;
    }
    if (low != nullptr && node.keys.front() < *low) return false;
    if (high != nullptr && !(node.keys.back() < *high)) return false;
    if (node.is_leaf()) {
        rows += node.rows.size();
        if (leaf_depth == 0) leaf_depth = depth;
        return node.rows.size() == node.keys.size() && depth == leaf_depth;
    }
    if (node.children.size() != node.keys.size() || !node.rows.empty()) return false;
    for (std::size_t i = 0; i < node.children.size(); ++i) {
        const Key* above = i + 1 < node.keys.size() ? &node.keys[i + 1] : high;
        if (!node_well_formed(*node.children[i], depth + 1, &node.keys[i], above, rows,
                              leaf_depth)) {
            return false;
        }
    }
    return true;
}

}  // namespace drover::state
