"""Moldau's C++ and Python clients."""
